using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Simulation.Schedules;

namespace Swim.Simulation.Checkers.Schedules;

/// <summary>In the end, each owner holds the version that was saved last, or none after a deletion, whatever was collected.</summary>
internal sealed class SchedulesSurviveChecker(ScheduleLedger ledger) : ScheduleChecker(ledger)
{
    public override string Name => "SchedulesSurvive";

    protected override IEnumerable<string> OfHistory(ScheduleHistory schedule)
    {
        var (id, versions) = (schedule.Command(default).Id, schedule.Versions(Ledger.NowMs, Ledger.NowMs));
        var mayBeGone = versions.Exists(static edit => !edit.Saves) || !versions.Exists(static edit => edit.Reply is ScheduleShown);
        return
            from owner in Ledger.Cluster.Owners.Of(id)
            let held = StoredSchedule.Of(Owners.Cells(owner, id))?.Timing
            where held is null ? !mayBeGone : !versions.Exists(edit => edit.Timing == held)
            select $"n{owner.Index} holds {held?.ToString() ?? "nothing"}";
    }
}
