using Swim.Simulation.Schedules;

namespace Swim.Simulation.Checkers.Schedules;

/// <summary>After any merge, a tick or trigger has one run. Only a backfill gives it another, once that one is collected.</summary>
internal sealed class OneRunForATickChecker(ScheduleLedger ledger) : ScheduleChecker(ledger)
{
    public override string Name => "OneRunForATick";

    protected override string? OfRun(ScheduleHistory schedule, TickRun run) =>
        run.Tick is { } tick && schedule.Runs.Count(old => old.Id == run.Id) > schedule.Edits.Count(edit => edit.Backfills(tick))
            ? "was collected before"
            : null;

    protected override IEnumerable<string> OfHistory(ScheduleHistory schedule) =>
        from run in schedule.Runs
        where !run.IsCollected && run.BegunMs < Ledger.EndMs && Ledger.CopiesOf(run).Any(static cells => cells.SupersededBy is null)
        group run by run.Cause into same
        where same.Skip(1).Any()
        select $"{same.First()} and {same.Last()} both stand";
}
