using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Everything;
using Swim.Simulation.Outside;

namespace Swim.Simulation.Sabotage;

/// <summary>A planner records the next occurrence of a schedule as handled, without running it.</summary>
internal sealed class SkipTick(Simulator cluster) : Saboteur(cluster), IObserver
{
    private readonly HashSet<ulong> _started = [];
    private ulong _skipped;

    // Another node may run the occurrence before it hears of the false record.
    public override bool HasTakenEffect => base.HasTakenEffect && !_started.Contains(_skipped);

    public void OnTaskStarted(int node, StartTask task) => _started.Add(task.Attempt.Workflow.Place);

    public override void Arm(Caller caller) => caller.Repeat(TimeSpan.FromMilliseconds(250), () =>
    {
        var (node, schedule) = PlannedWorkflows().FirstOrDefault(static one => one.Cells.Id == TicksChecker.ScheduleId);
        if (!MayStrike || schedule?.Find(CellKind.ScheduleProgress, default) is not { } cell) return MayStrike;
        var progress = CellPayloads.Read(cell, ScheduleProgress.Read);
        var tickMs = progress.TickMs + TicksChecker.PeriodMs;
        var key = Timetables.RunKeyOf(TicksChecker.Schedule, Rfc3339Text.Format(tickMs));
        _skipped = WorkflowId.PlaceOf(Caller.Namespace, key);
        Strike("the tick", Rfc3339Text.Format(tickMs));
        WriteAs(node, [(cell.Key, CellPayloads.Write((progress with { TickMs = tickMs }).Write))]);
        return false;
    });
}
