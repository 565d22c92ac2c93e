using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Planning.Claims;
using Swim.Core.Planning.Majority;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Workflows;

namespace Swim.Core.Planning;

/// <summary>
/// Answers tasks that were given results which no longer are the winners, as their workflow asks: a new generation of the task, open or
/// FAILED. Two planners that answer the same write the same generation, of which one stands; terminal states within a generation stay.
/// </summary>
internal sealed class ReplacedResults(ReplicaCall call, CellStore store, RunWriter writes, ClaimBook claims, MajorityClaims majority)
{
    private readonly SortedSet<WorkflowId> _undecided = [];

    /// <summary>Workflows to look at again: the budget was spent, or not all cells of the other side have come yet.</summary>
    public IEnumerable<WorkflowId> Undecided => _undecided;

    /// <summary>True when there is something to answer: also a workflow that had ended is then to be planned.</summary>
    public static bool IsDue(WorkflowCells cells) =>
        cells.Run is { Phase: WorkflowPhase.Active } run && run.Definition.OnWinnerChange != WinnerChangePolicy.Accept
        && run.Definition.Tasks.Any(task => task.RecordsInputs && StaleInputs.OfTask(cells, run, task).Any());

    /// <summary>Answers as far as the call's budget goes. Who used a task that runs again is answered when that has ended.</summary>
    public void Answer(WorkflowCells cells)
    {
        if (_undecided.Count > 0) _undecided.Remove(cells.Id);
        if (cells.Run is { Phase: WorkflowPhase.Active, Comparisons: { } due } run) AnswerDue(cells, run, due);
    }

    private void AnswerDue(WorkflowCells cells, RunState run, Comparisons due)
    {
        var undecided = new List<int>();
        // An answer opens its task again, and what is open has no result to compare with.
        while (!store.Budget.IsSpent && due.Take() is { } task)
        {
            if (cells.HasImpossibleStatus(task)) continue;
            var stale = StaleInputs.OfTask(cells, run, task).ToList();
            if (stale.Exists(input => IsKnown(cells, input))) Answer(cells, run, task);
            else if (stale.Count > 0) undecided.Add(task.Index);
        }

        foreach (var task in undecided) due.Add(task);
        if (undecided.Count > 0 || store.Budget.IsSpent) _undecided.Add(cells.Id);
    }

    private void Answer(WorkflowCells cells, RunState run, TaskDefinition task)
    {
        var fails = run.Definition.OnWinnerChange == WinnerChangePolicy.Fail || RunsAtMostOnce(cells, task);
        var status = cells.StatusOf(task.Index)!;
        if (fails && status.State == TaskState.Failed) return;
        Stop(cells, task, status);
        var stamp = writes.Tick();
        var generation = status.Generation + 1;
        var next = fails
            ? new TaskStatus(generation, TaskState.Failed, status.Attempt, stamp, call.Self, TaskStatusDetail.Empty with { Executor = status.Detail.Executor, Failure = new TaskFailure(StaleInputs.Code, Message(cells, run, task), false) })
            : new TaskStatus(generation, TaskState.Pending, 0, stamp, call.Self, TaskStatusDetail.Empty);
        writes.WriteStatus(cells.Id, task.Index, stamp, next);
    }

    // What a handler has returned is only in the children.
    private static bool RunsAtMostOnce(WorkflowCells cells, TaskDefinition task) => task.AtMostOnce || HasAtMostOnce(task.Flow.Body)
        || cells.ChildOf(task.Index)?.Tree().Any(static child => HasAtMostOnce(child.Definition!.Template ?? child.Definition)) == true;

    private static bool HasAtMostOnce(WorkflowDefinition? body) => body?.AllTasks.Any(static task => task.AtMostOnce) == true;

    // Cells of the other side may be on their way: what is not seen yet, result and status that names it, may still be the winner.
    private bool IsKnown(WorkflowCells cells, TaskInput input) => input.Dot == default
        || (store.Find(cells.Bucket)?.Context is { } seen && seen.Contains(input.Dot)
            && seen.Contains(new Dot(input.Dot.Writer, input.Dot.Seq + 1)));

    private void Stop(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        if (status.State is TaskState.Claimed or TaskState.Running && !status.IsControl)
            call.Send(status.Detail.Executor, new StopAttempt(ClaimedAttempt.Of(cells.Id, task.Index, status)));
        claims.Forget(cells.Id, task.Index);
        if (cells.Definition!.Consistency == WorkflowConsistency.Majority) majority.Forget(cells.Id, task.Index);
    }

    private static string Message(WorkflowCells cells, RunState run, TaskDefinition task)
    {
        var names = string.Join(", ", StaleInputs.OfTask(cells, run, task).Select(input => $"'{run.Definition.Tasks[input.Task].Id}'"));
        return CellPayloads.Clip($"It was given a result of {names} that another one displaced when parts of the cluster merged.", TaskEnds.ErrorMessageBytesMax);
    }
}
