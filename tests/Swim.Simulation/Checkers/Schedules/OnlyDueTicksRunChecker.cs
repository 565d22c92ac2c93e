using Swim.Core.Contract;
using Swim.Simulation.Schedules;

namespace Swim.Simulation.Checkers.Schedules;

/// <summary>No tick runs early, from a pause, of a schedule that is gone, or later than its catch-up allows.</summary>
internal sealed class OnlyDueTicksRunChecker(ScheduleLedger ledger) : ScheduleChecker(ledger)
{
    public override string Name => "OnlyDueTicksRun";

    protected override string? OfRun(ScheduleHistory schedule, TickRun run)
    {
        var now = run.BegunMs;
        var sent = now - (Troubles.All.Touches(now, now) ? Troubles.LagMs : ScheduleLedger.PromptMs);
        if (!schedule.Versions(sent, now).Contains(run.Version)) return "is of a version that was replaced or deleted";
        if (run.Tick is not { } tick) return null;
        if (!run.Version.HasTick(tick)) return "is off the period";
        if (schedule.Backfills(sent, now).Exists(edit => edit.Backfills(tick))) return null;
        var (early, late) = (tick - Troubles.SkewMs, tick + Troubles.SkewMs);
        if (now < early) return "is early";
        if (!schedule.Versions(early, late).Exists(edit => edit.HasTick(tick))) return "is for a time without the schedule";
        if (schedule.IsPaused(early, late) || schedule.IsPaused(sent, now)) return "falls into a pause";
        return sent - late > run.Version.Timing.JitterMs + LateMax(run.Version) ? "is too late to be caught up" : null;
    }

    private static long LateMax(ScheduleEdit version) => Math.Min(version.WindowMs, version.Timing switch
    {
        { Overlap: OverlapPolicy.Queue } or { CatchUp: CatchUpPolicy.All } => long.MaxValue,
        { CatchUp: CatchUpPolicy.Latest } => Math.Max(ScheduleLedger.MissedMs, version.PeriodMs),
        _ => ScheduleLedger.MissedMs,
    });
}
