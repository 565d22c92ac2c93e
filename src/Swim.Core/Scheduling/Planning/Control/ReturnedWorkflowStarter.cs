using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Validates a workflow that a handler has returned as its result, and starts it as a child. From then on, the handler's task behaves like
/// a <c>run</c> task, and finishes when the child does.
/// </summary>
internal sealed class ReturnedWorkflowStarter(
    TurnContext turn, CellStore store, RunWriter writes, ChildStarter starter, TaskOutcomeWriter outcomes, HeldDecisions holds)
{
    /// <summary>The maximum nesting depth of child workflows, which bounds recursion.</summary>
    public const int DepthMax = 100;

    /// <summary>
    /// Starts the returned workflow, or fails the task. Returns false if neither is possible yet, so the executor must resend the outcome.
    /// </summary>
    public bool TryCommit(NodeId executor, WorkflowCells cells, AttemptEnded ended, TaskStatus? status)
    {
        if (status is not null && (status.IsControl || status.State.IsTerminal())) return true;
        if (cells.Root is not { } root) return false;
        var (attempt, (canonical, input)) = (ended.Attempt, ReturnedWorkflow.Decode(ended.Outcome.Output));
        var (task, inputs) = (cells.Definition!.Tasks[attempt.Task], RecordedInputsOf(cells, attempt, executor));
        // The claim was made on another side of a partition, and its cells haven't arrived yet. Those of a dropped attempt never will, so
        // its outcome is ignored, and the later attempts continue.
        if (task.Inputs.Count > 0 && inputs is null && status?.Detail.Token != attempt.Token)
            return DroppedAttempts.Of(cells, attempt.Task, attempt.Generation).Contains(attempt.Attempt);
        var body = WorkflowReader.FromCanonical(canonical.Span, turn.Settings.Level).Definition;
        if (body is not null && !store.System.Level.IsActive(body.Level)) return false;
        if (attempt.Attempt == int.MaxValue) return true;
        if (body is not null && !holds.TryPermitChild(cells, attempt.Task, attempt.Generation, body)) return false;
        // The number is higher than that of any attempt of the handler, so that late reports from those attempts are ignored.
        var nextAttempt = Math.Max(attempt.Attempt, status?.Attempt ?? 0) + 1;
        var scope = new ValueScope(cells, attempt.Task) { Generation = attempt.Generation, Attempt = nextAttempt };
        var detail = TaskStatusDetail.Empty with { Executor = executor };

        // Describes the handler's attempt for the history. Its state, timestamp and node aren't used.
        var handlerStatus = new TaskStatus(attempt.Generation, default, attempt.Attempt, default, default, detail);
        var passedKey = CellPayloads.AttemptEndKey(task.Index, attempt.Generation, attempt.Attempt, executor);
        if (cells.Find(CellKind.AttemptPassed, passedKey) is null)
            writes.WritePassed(cells.Id, attempt.Task, handlerStatus, "it returned a workflow");
        var failure = (Validate(root, cells, task, body, delegated: []) ?? ReturnedWaitCheck.Validate(cells, task, body!)) is { } reason
            ? new TaskFailure(ReturnedWorkflow.Invalid, $"The workflow that the handler returned {reason}.", false)
            : starter.TryBegin(scope, AsChildOf(task, body!), new ChildInput(1, input), attempt.Generation, inputs);
        if (failure is null) return true;
        if (!outcomes.TryPermitFailure(cells, attempt.Task, attempt.Generation, attempt.Attempt)) return false;
        outcomes.Fail(cells.Id, attempt.Task, handlerStatus, failure.Code, failure.Message);
        return true;
    }

    // The child is based on the results that the handler received, even if a merge has replaced them since.
    private static IReadOnlyList<TaskInput>? RecordedInputsOf(WorkflowCells cells, AttemptId attempt, NodeId executor)
    {
        var key = RunPayloads.InputsKey(attempt.Task, attempt.Generation, attempt.Attempt, attempt.Token, executor);
        return cells.Find(CellKind.Inputs, key) is { } cell ? RunPayloads.Inputs(cell).Inputs : null;
    }

    public static WorkflowDefinition AsChildOf(TaskDefinition task, WorkflowDefinition body) =>
        Inherit(body, task.Scheduling.Priority) with { Group = new TaskGroup(GroupKind.Run) };

    public static WorkflowDefinition Inherit(WorkflowDefinition body, Priority priority) =>
        body with { Tasks = [.. body.Tasks.Select(task => Inherit(task, priority))] };

    // The canonical form doesn't distinguish 'normal' from no priority, so both inherit the parent's priority.
    private static TaskDefinition Inherit(TaskDefinition task, Priority priority) => task switch
    {
        { Flow.Body: { } body } => task with { Flow = task.Flow with { Body = Inherit(body, priority) } },
        { IsControl: false, Scheduling: { Priority: Priority.Normal } scheduling } =>
            task with { Scheduling = scheduling with { Priority = priority } },
        _ => task,
    };

    // Returns the reason why the workflow is rejected, or null. It may only do what the submitted document is allowed to do, and
    // use the tools that a workflow method has delegated to it.
    public static string? Validate(
        WorkflowCells root, WorkflowCells parent, TaskDefinition task, WorkflowDefinition? body, IReadOnlyList<string> delegated)
    {
        if (body is not { Group: null }) return "cannot be read by this version";
        if (body.Kind == WorkflowKind.Method && !task.IsReplayed)
            return "has a workflow method, which only another can call: enqueue it instead";
        if (TaskReopener.DepthOf(parent) >= DepthMax) return $"would lie over {DepthMax} children deep: loop with 'until' or 'foreach'";
        if (body.Consistency > root.Definition!.Consistency) return "needs 'consistency: majority': set that in the submitted document";
        if (body.IsInSaga && !root.Definition.IsInSaga) return "has an undo, and the submitted one has none: give one of its tasks one";
        if (body.IsInSaga && parent.IsCleanup(task)) return "uses 'compensate', but runs as an undo or to clean up";
        return ValidatePermissions(root, body, delegated);
    }

    /// <summary>Returns the reason why work that a workflow starts needs more than its submitter was allowed, or null.</summary>
    public static string? ValidatePermissions(WorkflowCells root, WorkflowDefinition body, IReadOnlyList<string> delegated)
    {
        if (body.Secrets.Except(root.Definition!.Secrets).FirstOrDefault() is { } secret)
            return $"names {secret}, which the submitted one does not";
        return root.Submitter?.Grants is { } grants
            && GuardedTools.Of(body).FirstOrDefault(tool => !grants.MayUse(tool) && !delegated.Contains(tool)) is { } missing
            ? MissingGrant.Describe(missing)
            : null;
    }
}
