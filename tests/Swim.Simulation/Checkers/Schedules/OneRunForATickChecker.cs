using Swim.Simulation.Schedules;

namespace Swim.Simulation.Checkers.Schedules;

/// <summary>After any merge, a tick or trigger has one run. Only a backfill gives it another, once that one is collected.</summary>
internal sealed class OneRunForATickChecker(ScheduleLedger ledger) : ScheduleChecker(ledger)
{
    public override string Name => "OneRunForATick";

    protected override string? OfRun(ScheduleHistory schedule, TickRun run)
    {
        var earlier = schedule.Runs.Count(old => old.Id == run.Id);
        if (run.Tick is not { } tick || earlier == 0) return null;
        var isBackfilled = earlier <= schedule.Edits.Count(edit => edit.Backfills(tick));
        return isBackfilled && Use(Excuse.TickBackfilledAgain, schedule, tick) ? null : "was collected before";
    }

    protected override IEnumerable<string> OfHistory(ScheduleHistory schedule) =>
        from run in schedule.Runs
        where !run.IsCollected && run.BegunMs < Ledger.EndMs && Ledger.CopiesOf(run).Any(static cells => cells.SupersededBy is null)
        group run by run.Cause into same
        where same.Skip(1).Any()
        select $"{same.First()} and {same.Last()} both stand";
}
