using Swim.Simulation.Schedules;

namespace Swim.Simulation.Checkers.Schedules;

/// <summary>
/// A promise of schedules. Each run is judged when it is first stored, and each history at the end. The methods give what contradicts the
/// promise, or null.
/// </summary>
internal abstract class ScheduleChecker : IChecker
{
    /// <summary>A tick that has waited for long notices the end of a run within this time.</summary>
    protected const long IdleMs = 6_000;

    private string? _violation;

    protected ScheduleChecker(ScheduleLedger ledger)
    {
        Ledger = ledger;
        ledger.OnRun += (schedule, run) => _violation ??= OfRun(schedule, run) is { } wrong ? Told(schedule, $"{run} {wrong}") : null;
    }

    public abstract string Name { get; }

    public bool IsEventual => _violation is null;

    protected ScheduleLedger Ledger { get; }

    protected Troubles Troubles => Ledger.Troubles;

    public string? FindViolation(Simulator cluster) => _violation ?? (Ledger.NowMs < Ledger.EndMs
        ? "the schedules have not run to the end"
        : Ledger.Schedules.SelectMany(schedule => OfHistory(schedule).Select(wrong => Told(schedule, wrong))).FirstOrDefault());

    protected bool Use(Excuse excuse, ScheduleHistory schedule, long? tick) => Ledger.Cluster.Excuses.Use(excuse, (schedule.Name, tick));

    protected virtual string? OfRun(ScheduleHistory schedule, TickRun run) => null;

    protected virtual IEnumerable<string> OfHistory(ScheduleHistory schedule) => [];

    private static string Told(ScheduleHistory schedule, string wrong) =>
        $"{schedule.Name}: {wrong}. Asked: {string.Join("; ", schedule.Edits)}";
}
