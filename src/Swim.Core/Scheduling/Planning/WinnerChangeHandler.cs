using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Applies a workflow's <c>on_winner_change</c> policy. After a partition, a merge can replace a result that a dependent task has already
/// used. The dependent task then gets a new generation (a fresh series of attempts), in which it either runs again or is FAILED. Two
/// planners that do this at once write the same generation, and one write wins. A final state never changes within its generation.
/// </summary>
internal sealed class WinnerChangeHandler(
    TurnContext turn, CellStore store, RunWriter writes, ClaimTracker claims, MajorityClaimCoordinator majority)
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
        && run.Definition.Tasks.Any(task => task.RecordsInputs && StaleInputs.FindStale(cells, run, task).Any());

    /// <summary>
    /// Applies the policy as far as the turn's budget allows. The dependents of a task that runs again are handled after that task has
    /// finished.
    /// </summary>
    public void Apply(WorkflowCells cells)
    {
        if (_undecided.Count > 0) _undecided.Remove(cells.Id);
        if (cells.Run is { Phase: WorkflowPhase.Active, InputChecks: { } pending } run) ApplyToPending(cells, run, pending);
    }

    private void ApplyToPending(WorkflowCells cells, RunState run, InputCheckQueue pending)
    {
        var undecided = new List<int>();
        // Applying the policy reopens the task, and an open task has no result for its dependents to compare with.
        while (!store.Budget.IsExhausted && pending.Take() is { } task)
        {
            if (cells.HasImpossibleStatus(task)) continue;
            var stale = StaleInputs.FindStale(cells, run, task).ToList();
            if (stale.Exists(input => HasArrived(cells, input))) Apply(cells, run, task);
            else if (stale.Count > 0) undecided.Add(task.Index);
        }

        foreach (var task in undecided) pending.Add(task);
        if (undecided.Count > 0 || store.Budget.IsExhausted) _undecided.Add(cells.Id);
    }

    private void Apply(WorkflowCells cells, RunState run, TaskDefinition task)
    {
        var fails = run.Definition.OnWinnerChange == WinnerChangePolicy.Fail || RunsAtMostOnce(cells, task);
        var status = cells.StatusOf(task.Index)!;
        if (fails && status.State == TaskState.Failed) return;
        StopAttemptOf(cells, task, status);
        var timestamp = writes.NextTimestamp();
        var generation = status.Generation + 1;
        var next = fails
            ? new TaskStatus(generation, TaskState.Failed, status.Attempt, timestamp, turn.Self, TaskStatusDetail.Empty with
            {
                Executor = status.Detail.Executor,
                Failure = new TaskFailure(StaleInputs.Code, FailureMessageOf(cells, run, task), false),
            })
            : new TaskStatus(generation, TaskState.Pending, 0, timestamp, turn.Self, TaskStatusDetail.Empty);
        writes.WriteStatus(cells.Id, task.Index, timestamp, next);
    }

    // A workflow that a handler has returned isn't in the task's definition, so the children must be checked too.
    private static bool RunsAtMostOnce(WorkflowCells cells, TaskDefinition task) => task.AtMostOnce || HasAtMostOnce(task.Flow.Body)
        || cells.ChildOf(task.Index)?.Tree().Any(static child => HasAtMostOnce(child.Definition!.Template ?? child.Definition)) == true;

    private static bool HasAtMostOnce(WorkflowDefinition? body) => body?.AllTasks.Any(static task => task.AtMostOnce) == true;

    // Cells from the other side may still be in transit. The result that the task used may still win until both that result and its
    // writer's next write, which is its status, have arrived. A dot identifies one write, and the causal context is the set of writes that
    // this node has seen. A reissued result was on every owner, although its first write may have left the context.
    private bool HasArrived(WorkflowCells cells, TaskInput input) => input.Dot == default
        || (cells.Find(CellKind.Result, CellPayloads.ResultKey(input.Task, input.Dot)) is { } result && result.Dot != input.Dot)
        || (store.Find(cells.Bucket)?.Context is { } causalContext && causalContext.Contains(input.Dot)
            && causalContext.Contains(new Dot(input.Dot.Writer, input.Dot.Seq + 1)));

    private void StopAttemptOf(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        if (status.State is TaskState.Claimed or TaskState.Running && !status.IsControl)
            turn.Send(status.Detail.Executor, new StopAttempt(ClaimedAttempt.Of(cells.Id, task.Index, status)));
        claims.UntrackTask(cells.Id, task.Index);
        if (cells.Definition!.Consistency == WorkflowConsistency.Majority) majority.RemoveTask(cells.Id, task.Index);
    }

    private static string FailureMessageOf(WorkflowCells cells, RunState run, TaskDefinition task)
    {
        var names = string.Join(", ", StaleInputs.FindStale(cells, run, task).Select(input => $"'{run.Definition.Tasks[input.Task].Id}'"));
        return CellPayloads.Clip($"It was given a result of {names} that another one displaced when parts of the cluster merged.",
            TaskOutcomeWriter.ErrorMessageBytesMax);
    }
}
