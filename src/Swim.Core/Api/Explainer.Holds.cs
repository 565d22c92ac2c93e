using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

// This part of `Explainer` explains the irreversible decisions that wait for a quorum check (see `HeldDecisions`).
internal sealed partial class Explainer
{
    // A failure handler isn't a task of the workflow, which has already finished, so it is listed under the handler's name.
    private Explained WithFailureHandler(WorkflowCells cells, Explained explanation)
    {
        if (FindPending(cells, HeldDecisions.WholeWorkflow, DecisionKind.FailureHandler) is not { } decision) return explanation;
        var name = cells.Submission!.Options?.FailureHandler ?? "";
        var handler = new TaskExplanation(name, TaskState.Pending, WaitReason.Majority, heldText.Describe(decision), SinceMsOf(decision));
        return explanation with { Tasks = [.. explanation.Tasks, handler] };
    }

    // A held decision or a handler that doesn't stop can concern a running or finished task, which isn't listed otherwise.
    private List<TaskDefinition> WaitingOrHeldTasksOf(WorkflowCells cells, RunState run)
    {
        var held = planner.Holds.PendingOf(cells.Id).Select(static decision => decision.Subject.Task).ToHashSet();
        var isStopping = FindPendingStop(cells) is not null;
        var overdue = abandoned.AttemptsOf(cells.Id);
        return
        [
            .. run.Definition.Tasks.Where(task =>
                IsWaiting(cells, task) || overdue.Contains(task.Index) || (run[task.Index] == TaskState.Running && IsHeld(task))),
        ];

        bool IsHeld(TaskDefinition task) =>
            isStopping || held.Contains(task.Index) || ExplainHeldFailure(cells, task, TaskState.Running) is not null;
    }

    // Returns null unless a held decision keeps the unfinished task from starting or from finishing.
    private TaskExplanation? ExplainHeld(WorkflowCells cells, TaskDefinition task, TaskState state)
    {
        if (ExplainHeldFailure(cells, task, state) is { } failure) return failure;
        if (FindPending(cells, task.Index) is { } decision)
            return NewExplanation(task, state, WaitReason.Majority, heldText.Describe(decision), SinceMsOf(decision));

        // A decision about the whole workflow is shown for the tasks that wait for nothing else.
        if (cells.Phase != WorkflowPhase.Active || (state == TaskState.Pending && !cells.Run!.IsReady(task))) return null;
        if (cells.AwaitsKey) return NewExplanation(task, state, WaitReason.Majority, DescribeKeyWait(cells), cells.Created.PhysicalMs);
        return FindPendingStop(cells) is { } stop
            ? NewExplanation(task, state, WaitReason.Majority, heldText.Describe(stop), SinceMsOf(stop))
            : null;
    }

    // Until its failure is confirmed, a task keeps the status of its last attempt.
    private TaskExplanation? ExplainHeldFailure(WorkflowCells cells, TaskDefinition task, TaskState state)
    {
        if (cells.StatusOf(task.Index) is not { } status || HeldFailure.Find(cells, task.Index, status.Generation) is not { } held)
            return null;
        var isOtherAttemptRunning = state is TaskState.Claimed or TaskState.Running
            && !HeldFailure.HasFailedOn(cells, ClaimedAttempt.Of(cells.Id, task.Index, status), status.Detail.Executor);
        if (isOtherAttemptRunning) return null;
        var decision = planner.Holds.Find(cells.Id, task.Index, DecisionKind.Failure);
        var wait = decision is { HasPassed: true }
            ? "The task fails as soon as no other node reports a running attempt."
            : heldText.Describe(DecisionKind.Failure, task.Index, cells.Bucket, decision?.Check);
        var text = $"Attempt {held.Attempt}, the last one, failed ({held.Failure.Code}). {wait}";
        return NewExplanation(task, state, WaitReason.Majority, text, decision is null ? 0 : SinceMsOf(decision));
    }

    private string DescribeKeyWait(WorkflowCells cells)
    {
        var check = planner.Holds.Find(cells.Id, HeldDecisions.WholeWorkflow, DecisionKind.Key)?.Check;
        return cells.RivalHolder is { } holder
            ? $"Workflow {holder} has the same key. This workflow is cancelled once all owners have confirmed that."
                + heldText.DescribeMissingMembers(cells.Bucket, check)
            : heldText.Describe(DecisionKind.Key, HeldDecisions.WholeWorkflow, cells.Bucket, check);
    }

    // Another node has proposed the same attempt. Returns null if every owner has answered by now.
    private string? DescribeContestedClaim(WorkflowCells cells, TaskDefinition task) =>
        heldText.DescribeMissingMembers(cells.Bucket, planner.Holds.Find(cells.Id, task.Index, DecisionKind.Claim)!.Check)
            is [_, ..] missing
            ? $"Ready, but the task may run at most once, and another node may have started it.{missing}"
            : null;

    private HeldDecision? FindPendingStop(WorkflowCells cells) => FindPending(cells, HeldDecisions.WholeWorkflow, DecisionKind.Timeout)
        ?? FindPending(cells, HeldDecisions.WholeWorkflow, DecisionKind.Cancellation);

    private HeldDecision? FindPending(WorkflowCells cells, int task, DecisionKind? kind = null) =>
        planner.Holds.PendingOf(cells.Id)
            .FirstOrDefault(decision => decision.Subject.Task == task && decision.Kind == (kind ?? decision.Kind));

    private long SinceMsOf(HeldDecision decision) => turn.Now.WallMs - (long)turn.Now.Since(decision.SinceTicks).TotalMilliseconds;
}
