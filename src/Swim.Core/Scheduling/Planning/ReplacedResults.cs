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
/// Applies a workflow's <c>on_winner_change</c> policy. After a partition, a merge can replace a result that a dependent task has already
/// used. The dependent task then gets a new generation, which either runs again or is FAILED. Two planners that do this at once write the
/// same generation, and one write wins. A final state never changes within its generation.
/// </summary>
internal sealed class ReplacedResults(ReplicaCall call, CellStore store, RunWriter writes, ClaimBook claims, MajorityClaims majority)
{
    private readonly SortedSet<WorkflowId> _undecided = [];

    /// <summary>
    /// The workflows to check again, because the turn's budget was exhausted or some cells from the other side of a partition haven't
    /// arrived.
    /// </summary>
    public IEnumerable<WorkflowId> Undecided => _undecided;

    /// <summary>
    /// Returns true if a task has used a replaced result and the policy requires action. Even a finished workflow must then be planned.
    /// </summary>
    public static bool IsDue(WorkflowCells cells) =>
        cells.Run is { Phase: WorkflowPhase.Active } run && run.Definition.OnWinnerChange != WinnerChangePolicy.Accept
        && run.Definition.Tasks.Any(task => task.RecordsInputs && StaleInputs.OfTask(cells, run, task).Any());

    /// <summary>
    /// Applies the policy as far as the turn's budget allows. The dependents of a task that runs again are handled after that task has
    /// finished.
    /// </summary>
    public void Answer(WorkflowCells cells)
    {
        if (_undecided.Count > 0) _undecided.Remove(cells.Id);
        if (cells.Run is { Phase: WorkflowPhase.Active, Comparisons: { } due } run) AnswerDue(cells, run, due);
    }

    private void AnswerDue(WorkflowCells cells, RunState run, Comparisons due)
    {
        var undecided = new List<int>();
        // Applying the policy reopens the task, and an open task has no result for its dependents to compare with.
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

    // A workflow that a handler has returned isn't in the task's definition, so the children must be checked too.
    private static bool RunsAtMostOnce(WorkflowCells cells, TaskDefinition task) => task.AtMostOnce || HasAtMostOnce(task.Flow.Body)
        || cells.ChildOf(task.Index)?.Tree().Any(static child => HasAtMostOnce(child.Definition!.Template ?? child.Definition)) == true;

    private static bool HasAtMostOnce(WorkflowDefinition? body) => body?.AllTasks.Any(static task => task.AtMostOnce) == true;

    // Cells from the other side may still be in transit. The result that the task used may still win until both that result and the next
    // write, which is its status, have arrived.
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
