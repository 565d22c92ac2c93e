using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Schedules;

namespace Swim.Simulation.Checkers.Schedules;

/// <summary>
/// Outside partitions, no tick's run begins beside a run that counts, unless the policy is "allow". Only "cancel_running" cancels, and only
/// a run that counts.
/// </summary>
internal sealed class OverlapPolicyHoldsChecker(ScheduleLedger ledger) : ScheduleChecker(ledger)
{
    public override string Name => "OverlapPolicyHolds";

    protected override string? OfRun(ScheduleHistory schedule, TickRun run) => run.Tick is null ? null : schedule.CountingRuns
        .Where(other => other.Tick != run.Tick && IsOpen(other) && Forbids(schedule, other.BegunMs - ScheduleLedger.PromptMs, run.BegunMs))
        .Where(other => !(ExcuseFor(other, run) is { } excuse && Use(excuse, schedule, run.Tick)))
        .Select(static other => $"began though {other} was open").FirstOrDefault();

    protected override IEnumerable<string> OfHistory(ScheduleHistory schedule) =>
        schedule.Runs.Where(run => run.IsCancelled && !MayBeCancelled(schedule, run))
            .Where(run => !(HasRival(schedule, run) && Ledger.Cluster.Excuses.Use(Excuse.KeyLostToRival, run.Id)))
            .Select(static run => $"{run} was cancelled");

    // A trigger starts its run at once, also beside a tick that is on its way. A tick does not wait for owners that cannot be reached.
    private Excuse? ExcuseFor(TickRun open, TickRun run)
    {
        if (Troubles.Splits.Touches(open.BegunMs - ScheduleLedger.PromptMs, run.BegunMs)) return Excuse.OverlapInPartition;
        if (open.CountingTrigger is not { } trigger) return null;
        if (trigger.Reply is not Submitted || trigger.SettledMs > run.BegunMs) return Excuse.OverlapWithTrigger;
        return Troubles.Stalls.Touches(run.BegunMs, run.BegunMs) ? Excuse.TriggerOutOfReach : null;
    }

    // Of two runs under one key, the greater ID is cancelled.
    private static bool HasRival(ScheduleHistory schedule, TickRun run) =>
        schedule.Runs.Exists(other => other.Id.Place == run.Id.Place && other.Id < run.Id);

    private bool IsOpen(TickRun run) => !run.HasEnded && Ledger.CopiesOf(run).ToList() is [_, ..] copies
        && copies.TrueForAll(static cells => cells.Run?.Outcome.IsTerminal() == false);

    private static bool Forbids(ScheduleHistory schedule, long from, long to) =>
        schedule.Versions(from, to).TrueForAll(static edit => edit is { Saves: true, Timing.Overlap: not OverlapPolicy.Allow });

    private bool MayBeCancelled(ScheduleHistory schedule, TickRun run) => run.Counts
        && schedule.Versions(run.BegunMs - Troubles.LagMs, run.OpenUntilMs + ScheduleLedger.PromptMs)
            .Exists(static edit => edit.Timing.Overlap == OverlapPolicy.CancelRunning);
}
