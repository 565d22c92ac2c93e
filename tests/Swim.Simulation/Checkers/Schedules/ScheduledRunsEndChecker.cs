using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Schedules;

namespace Swim.Simulation.Checkers.Schedules;

/// <summary>Each run of a schedule ends, on every node that holds it. Ticks go on for ever, so later runs are not waited for.</summary>
internal sealed class ScheduledRunsEndChecker(ScheduleLedger ledger) : ScheduleChecker(ledger)
{
    public override string Name => "ScheduledRunsEnd";

    protected override IEnumerable<string> OfHistory(ScheduleHistory schedule) =>
        from run in schedule.Runs
        where run.BegunMs <= Ledger.EndMs && Ledger.CopiesOf(run).Any(static cells => cells.Run?.Outcome.IsTerminal() != true)
        select $"{run} has not ended by {Ledger.NowMs}";
}
