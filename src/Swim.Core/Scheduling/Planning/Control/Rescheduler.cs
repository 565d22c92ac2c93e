using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Changes the time at which a delayed or retrying task is due, by rewriting its status. The new status wins over the old one because its
/// timestamp is later, and loses to the next attempt and to any outcome.
/// </summary>
internal sealed class Rescheduler(TurnContext turn, RunWriter writes)
{
    /// <summary>
    /// Returns the tasks of a workflow and its children that are waiting for a delay, or for a retry that isn't due yet. Waits for events
    /// are not included.
    /// </summary>
    public List<(WorkflowCells Cells, TaskDefinition Task)> FindReschedulable(WorkflowCells root) =>
    [
        .. from cells in root.Tree()
           from task in cells.Definition!.Tasks
           where DueMsOf(cells, task) > turn.Now.WallMs && !cells.Run!.MustStop(task)
           select (cells, task),
    ];

    public void Reschedule(WorkflowCells cells, TaskDefinition task, long dueMs)
    {
        var status = cells.StatusOf(task.Index)!;
        var detail = cells.TargetOf(task.Index, status) is WaitTarget wait
            ? ControlStatus.With(status.Detail, wait with { DeadlineMs = dueMs })
            : status.Detail with { RetryAtUnixMs = dueMs };
        var timestamp = writes.NextTimestamp();
        var moved = status with { Timestamp = timestamp, Node = turn.Self, Detail = detail };
        writes.Write(timestamp, new CellKey(cells.Id, CellKind.Status, new Subkey((ulong)task.Index)), CellPayloads.Encode(moved));
    }

    /// <summary>
    /// Returns the time to which an open initial delay was last rescheduled, or null if it wasn't. Its status can lose that time, because a
    /// second planner that starts the same delay writes a later status.
    /// </summary>
    public static long? RescheduledDueMsOf(WorkflowCells cells, TaskDefinition task, TaskStatus status, WaitTarget wait)
    {
        if (!task.IsInitialDelay || status.Generation != 0 || cells.Lineage is not null) return null;
        var latest = cells.OfKind(CellKind.Intervention)
            .Where(static cell => CellPayloads.Read(cell, Intervention.Read).Kind == HistoryKind.Rescheduled)
            .MaxBy(static cell => cell.Timestamp);

        // A delay that was already due wasn't moved.
        if (latest is null || wait.DeadlineMs <= latest.Timestamp.PhysicalMs) return null;
        return CellPayloads.Read(latest, Intervention.Read).DueMs is > 0 and var dueMs ? dueMs : null;
    }

    private static long DueMsOf(WorkflowCells cells, TaskDefinition task) => cells.StatusOf(task.Index) switch
    {
        { State: TaskState.RetryWait, IsControl: false } status => status.Detail.RetryAtUnixMs,
        { State: TaskState.Running } status when cells.TargetOf(task.Index, status) is WaitTarget wait
            && !task.Arguments.ContainsKey("event") => wait.DeadlineMs,
        _ => 0,
    };
}
