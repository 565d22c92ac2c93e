using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// A task that a manual retry reopens. If <paramref name="KeepsChild"/> is true, the task keeps its child workflow, and the failed tasks
/// inside that child are reopened.
/// </summary>
internal sealed record TaskToReopen(WorkflowCells Cells, int Task, bool NewKey, bool KeepsChild);

/// <summary>
/// Selects the tasks that a manual retry reopens, or finds the reason to reject the retry. The selection includes the requested or failed
/// tasks, the ancestor tasks that run them as children, and the <c>on_failure</c> and <c>finally</c> tasks that follow them. Call
/// <c>Select</c> first, and then read <c>Tasks</c>.
/// </summary>
internal sealed class RetrySelection(WorkflowCells target, RetryCommand command)
{
    private readonly OrderedDictionary<(WorkflowId, int), TaskToReopen> _selected = [];
    private readonly HashSet<WorkflowId> _workflowsWithCleanup = [];

    /// <summary>The first reason to reject the retry, or null.</summary>
    private Refused? _rejection;

    /// <summary>The number of times that a task was left out or rejected because it was rolled back.</summary>
    private int _rolledBackCount;

    /// <summary>
    /// The rejection for a workflow that was rolled back. For example, suppose that a payment was refunded and then retried. The payment
    /// service would recognize the idempotency key and charge nothing, but the order would still ship.
    /// </summary>
    public static Refused RolledBack => new(
        RefusalReason.FailedPrecondition, FlowCodes.RolledBack,
        "Its effects were rolled back, so its tasks cannot run again. Submit it anew, with another idempotency key.");

    /// <summary>
    /// The paths of the selected <c>on_failure</c> tasks that have already succeeded. The user is warned, because they may have undone
    /// something.
    /// </summary>
    public IEnumerable<string> SucceededFailureTasks => Tasks
        .Where(static selected => selected.Cells.Definition!.Tasks[selected.Task].Flow.Section == Section.OnFailure)
        .Where(static selected => selected.Cells.Run![selected.Task] == TaskState.Succeeded)
        .Select(static selected => selected.Cells.PathOf(selected.Task));

    public IEnumerable<TaskToReopen> Tasks => _selected.Values;

    /// <summary>Fills <see cref="Tasks"/> and returns null, or returns the reason to reject the retry.</summary>
    public Refused? Select()
    {
        if (command.Task.Length == 0) AddFailed(target);
        else AddFound(new TaskSearch(target, command.Task));
        if (command.Task.Length > 0 || target.Lineage is not null) RejectPartialSagaRetry();
        if (_selected.Count == 0 && _rolledBackCount > 0) _rejection ??= RolledBack;

        // Error: NOTHING_TO_RETRY (retry). Nothing has failed, the task hasn't run, or the workflow method hasn't finished.
        // Remedy: Check the state with `swim get`. Blocked runs are retried automatically. To
        // [add a missing grant](docs/operations/tls-and-tokens.md#unblock-a-run-that-lacks-a-grant), follow the message.
        if (_selected.Count == 0 && _rejection is null)
            Reject("NOTHING_TO_RETRY", command.Task.Length == 0 ? DescribeNothingFailed() : "The task has not run.");
        // A task that keeps its child needs a copy of its recorded inputs, and all copies must fit into one log record.
        var copiedInputs = Tasks.Where(static selected => selected.KeepsChild)
            .Sum(static selected => selected.Cells.Definition!.Tasks[selected.Task].Inputs.Count);

        // Error: RETRY_TOO_LARGE (retry). The retry covers too many tasks.
        // Remedy: Retry one task or child workflow at a time.
        if (copiedInputs > WorkflowLimits.TasksMax) Reject("RETRY_TOO_LARGE", "This is too much for one retry: name a task or a child.");
        return _rejection;
    }

    private static bool HasFailures(RunState run) => run.CountOf(TaskState.Failed) + run.CountOf(TaskState.Cancelled) > 0;

    private string DescribeNothingFailed() =>
        target.Tree().Skip(1).FirstOrDefault(static child => HasFailures(child.Run!)) is { Parent: { } parent, Lineage.Task: var task }
            ? $"All failures were tolerated. To retry them, name their loop, group or stage: --task {parent.PathOf(task)}"
            : "No task has failed. To run one again, name it.";

    // A saga is a workflow that compensates its effects after a failure. If a retry left one of its failed tasks out, that failure would
    // stop the reopened tasks immediately and start a rollback. The rollback would even compensate the effects that a cancellation was told
    // to keep.
    private void RejectPartialSagaRetry()
    {
        foreach (var tasks in Tasks.GroupBy(static selected => selected.Cells).Where(static tasks => IsStoppedSaga(tasks.Key)))
        {
            var (cells, all) = (tasks.Key, tasks.Key.Definition!.Tasks);
            if (cells.Cause != StopCause.KeepEffects && !tasks.Any(selected => all[selected.Task].Flow.Section == Section.Tasks)) continue;
            var remainingFailure = all.FirstOrDefault(task => task.Flow.Section == Section.Tasks
                && !_selected.ContainsKey((cells.Id, task.Index))
                && cells.Run![task.Index] is TaskState.Failed or TaskState.Cancelled && !IsRolledBack(cells, task.Index));

            // Error: RETRY_ALL (retry). A partial retry would leave a saga with a failed task, or you requested a partial retry or new
            // idempotency keys for a workflow method.
            // Remedy: Run `swim retry ID` without options.
            if (remainingFailure is not null)
                Reject("RETRY_ALL",
                    $"'{cells.PathOf(remainingFailure.Index)}' would stay failed, and start a rollback: use swim retry {cells.RootId}");
        }
    }

    private static bool IsStoppedSaga(WorkflowCells cells) =>
        cells.Definition!.IsInSaga && (cells.Lineage is null || cells.Cause is not (StopCause.None or StopCause.NotNeeded));

    private void AddFound(TaskSearch search)
    {
        if (search.Match is var (cells, task)) AddNamed(cells, task.Index);
        else _rejection = search.ToRejection() with { Reason = RefusalReason.FailedPrecondition };
    }

    private void AddNamed(WorkflowCells cells, int task)
    {
        // If the task has a child with failed tasks, `AddFailed` selects those, and the task keeps its child. Otherwise, it runs again.
        if (cells.ChildOf(task) is not { } child || command.WithDependents || !AddFailed(child)) Add(cells, task, command.NewKey);
        if (command.WithDependents) AddDependents(cells, task);
    }

    // Selects the failed and cancelled tasks of a workflow and its children. Returns true if it has selected any.
    private bool AddFailed(WorkflowCells cells)
    {
        var (run, countBefore) = (cells.Run!, _selected.Count);
        foreach (var task in Enumerable.Range(0, run.Definition.Tasks.Count).Where(task => run[task] != TaskState.Succeeded))
        {
            var (child, rolledBackBefore) = (run[task] == TaskState.Skipped ? null : cells.ChildOf(task), _rolledBackCount);
            if (_selected.ContainsKey((cells.Id, task)) || IsRolledBack(cells, task)) continue;

            // Failures inside the child are retried there, which also selects this task. A child that was rolled back can't be retried.
            if (child is not null && (AddFailed(child) || _rolledBackCount > rolledBackBefore)) continue;
            if (run[task] is TaskState.Failed or TaskState.Cancelled)
                Add(cells, task, command.NewKey, child is not null && !NeedsNewChild(cells, task));
        }

        return _selected.Count > countBefore;
    }

    // Without a majority, the child's tasks have succeeded but disagree. There is nothing to retry in that child, so a new one is needed.
    private static bool NeedsNewChild(WorkflowCells cells, int task) => cells.StatusOf(task)!.Detail.Failure.Code == FlowCodes.NoMajority;

    private void AddDependents(WorkflowCells cells, int first)
    {
        var (definition, downstream) = (cells.Definition!, new HashSet<int> { first });
        foreach (var task in definition.TopologicalOrder.Select(index => definition.Tasks[index]))
        {
            var isDownstream = task.DependsOn.Any(downstream.Contains) || (definition.Group?.IsSequential == true && task.Index > first);
            if (!isDownstream || !downstream.Add(task.Index)) continue;
            if (task.Flow.Section != Section.Tasks && definition.Tasks[first].Flow.Section == Section.Tasks) AddCleanupTasks(cells);
            else Add(cells, task.Index, command.NewKey);
        }

        if (cells.Parent is { } parent) AddDependents(parent, cells.Lineage!.Task);
    }

    private void Add(WorkflowCells cells, int task, bool newKey, bool keepsChild = false)
    {
        if (cells.StatusOf(task) is not { State: not TaskState.Pending } status || _selected.ContainsKey((cells.Id, task))) return;
        if (IsRolledBack(cells, task)) _rejection ??= RolledBack;

        // Error: IMPOSSIBLE_STATE (workflow state). A [faulty or malicious member](SECURITY.md#malicious-members) wrote invalid
        // data, which prevents a retry or a change to a recurring job.
        // Remedy: Submit a new workflow, or give the recurring job another name.
        if (cells.HasImpossibleStatus(cells.Definition!.Tasks[task]) || cells.Generation == PhaseEntry.GenerationMax)
            Reject("IMPOSSIBLE_STATE", $"A member has written a state of '{cells.PathOf(task)}' that cannot be: submit the workflow anew.");
        if (cells.IsUndo) Reject("IS_CHILD", $"An undo is retried with its workflow: swim retry {cells.RootId}");

        // Error: CANCELLING (retry). The workflow is still being stopped.
        // Remedy: Retry after it finishes.
        if (cells.IsOpen && cells.Phase != WorkflowPhase.Active) Reject("CANCELLING", "The workflow is being stopped: wait for its end.");

        // Error: SUPERSEDED (retry). Another workflow has replaced this one, or its parent no longer uses it.
        // Remedy: Retry the replacement or the parent.
        if (cells.SupersededBy is { } other) Reject("SUPERSEDED", $"Workflow {other} has taken its place: retry that one.");
        if (status.State.IsTerminal()) _selected[(cells.Id, task)] = new TaskToReopen(cells, task, newKey, keepsChild);
        // Error: TASK_RUNNING (retry). A task that you tried to retry hasn't finished.
        // Remedy: Wait for it, or cancel the workflow.
        else if (!keepsChild) Reject("TASK_RUNNING", $"'{cells.PathOf(task)}' has not ended: wait for it, or cancel the workflow.");
        if (cells.Definition!.Tasks[task].Flow.Section == Section.Tasks) AddCleanupTasks(cells);
        if (cells is not { Lineage: { } lineage, IsStep: false }) return;
        if (cells.Parent?.ChildIdOf(lineage.Task) == cells.Id) Add(cells.Parent, lineage.Task, newKey: false, keepsChild: true);
        else Reject("SUPERSEDED", "Its parent does not follow this child any more: retry the parent.");
    }

    // Cleanup tasks must run again for the workflow's new outcome. One that has succeeded has had its effect, so it needs a new idempotency
    // key.
    private void AddCleanupTasks(WorkflowCells cells)
    {
        if (!_workflowsWithCleanup.Add(cells.Id)) return;
        foreach (var task in cells.Definition!.Tasks.Where(static task => task.Flow.Section != Section.Tasks))
            Add(cells, task.Index, command.NewKey || cells.Run![task.Index] == TaskState.Succeeded);
    }

    // Returns true if the task's saga has started to roll back, and then increments `_rolledBackCount`. Cleanup tasks are exempt, so they
    // may run again after a rollback.
    private bool IsRolledBack(WorkflowCells cells, int task)
    {
        if (cells.Effects is not { } effects || cells.IsCleanup(cells.Definition!.Tasks[task])) return false;
        var taskSaga = cells.ChildOf(task) is { IsSagaElement: true } element ? element.SagaId : cells.SagaId;
        var hasRollbackStarted = effects.RollbackCauseOf(cells.SagaId) != StopCause.None
            || effects.RollbackCauseOf(taskSaga) != StopCause.None;
        if (!hasRollbackStarted) return false;
        _rolledBackCount++;
        return true;
    }

    private void Reject(string code, string message) => _rejection ??= new Refused(RefusalReason.FailedPrecondition, code, message);
}
