using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Writes the status of the task that runs a workflow method. The method alternates between waiting for inputs and making a decision, which
/// is one attempt of the task. With n as <c>Journal.Rounds</c> (the committed decisions, plus two for each manual retry), the task waits in
/// generation 2n - 1, and runs its next decision or finishes in generation 2n. A higher generation wins every merge, so a status from a
/// planner that is behind can't replace a later one.
/// </summary>
internal sealed class MethodStatusWriter(TurnContext turn, RunWriter writes)
{
    private const long FirstBackoffMs = 1_000;
    private const long LongestBackoffMs = 3_600_000;
    private const int DoublingsMax = 12;

    /// <summary>
    /// Returns true if the status already requests the decision that follows the committed ones, and this node hasn't stored a decision for
    /// that generation yet.
    /// </summary>
    public static bool IsRequestingDecision(MethodRun method, TaskStatus? status) =>
        status?.IsControl != true && (status?.Generation ?? 0) >= DecisionGenerationOf(method)
            && (status?.Generation ?? 0) != method.DecidedGeneration;

    /// <summary>Returns true if the status is the one that <c>MarkWaiting</c> writes after the committed decisions.</summary>
    public static bool IsWaiting(MethodRun method, TaskStatus? status) =>
        status is { IsControl: true } && status.Generation >= DecisionGenerationOf(method) - 1;

    /// <summary>Makes the task pending in a new generation, with no attempt yet.</summary>
    public void RequestDecision(WorkflowCells root) =>
        Write(root, NextGeneration(root, DecisionGenerationOf(root.Method!)), TaskState.Pending, 0, TaskStatusDetail.Empty);

    /// <summary>
    /// Shows the task as RUNNING, in attempt 1, while the method waits. A status with a start time but no executor is what <c>IsControl</c>
    /// recognizes.
    /// </summary>
    public void MarkWaiting(WorkflowCells root)
    {
        var detail = TaskStatusDetail.Empty with { StartedUnixMs = turn.Now.WallMs };
        Write(root, NextGeneration(root, DecisionGenerationOf(root.Method!) - 1), TaskState.Running, 1, detail);
    }

    /// <summary>Makes the next attempt due immediately.</summary>
    public void RetryNow(WorkflowCells root, TaskStatus status)
    {
        var detail = TaskStatusDetail.Empty with { Failure = status.Detail.Failure, RetryAtUnixMs = turn.Now.WallMs };
        Write(root, status.Generation, TaskState.RetryWait, status.Attempt, detail);
    }

    /// <summary>
    /// Blocks the run after a failed decision, and returns the delay before the retry. Unlike other failures, this writes no record of the
    /// attempt, because the failure may repeat for months.
    /// </summary>
    public TimeSpan Block(WorkflowCells root, int generation, int attempt, TaskFailure reason)
    {
        var waitMs = Math.Min(FirstBackoffMs << Math.Clamp(attempt - 1, 0, DoublingsMax), LongestBackoffMs);
        var failure = new TaskFailure(
            reason.Code, CellPayloads.Clip(reason.Message, TaskOutcomeWriter.ErrorMessageBytesMax), Retryable: true);
        var detail = TaskStatusDetail.Empty with { Failure = failure, RetryAtUnixMs = turn.Now.WallMs + waitMs };
        Write(root, generation, TaskState.RetryWait, attempt, detail);
        turn.Outbox.Notify(new AttemptFailed(root.Method!.Task.Tool, reason.Code));
        return TimeSpan.FromMilliseconds(waitMs);
    }

    /// <summary>
    /// Writes the outcome that the final decision specifies, always as attempt 1. A result's token is that decision's ID.
    /// </summary>
    public void Finish(WorkflowCells root, DecisionCommand finalCommand)
    {
        var method = root.Method!;
        var generation = NextGeneration(root, DecisionGenerationOf(method));
        if (finalCommand.Kind == CommandKind.Return)
        {
            var result = new ResultValue(generation, 1, NodeId.None, method.Journal.Decisions[^1].Id, Blob.Of(finalCommand.Json));
            writes.WriteSuccess(root.Id, method.Task.Index, result, finalCommand.Json, TaskStatusDetail.Empty);
            return;
        }

        var (state, failure) = finalCommand.Kind == CommandKind.Fail
            ? (TaskState.Failed, new TaskFailure(finalCommand.Code, finalCommand.Message, Retryable: false))
            : (TaskState.Cancelled, FlowText.StopReasonOf(root) ?? DecisionInputCollector.Cancellation);
        Write(root, generation, state, 1, TaskStatusDetail.Empty with { Failure = failure });
    }

    private static int DecisionGenerationOf(MethodRun method) => 2 * method.Journal.Rounds;

    // The stored status can be ahead of the journal only if decisions were lost, or after a fork, in which two conflicting branches of the
    // journal were committed.
    private static int NextGeneration(WorkflowCells root, int generation) =>
        Math.Max(generation, (root.StatusOf(root.Method!.Task.Index)?.Generation ?? 0) + 1);

    private void Write(WorkflowCells root, int generation, TaskState state, int attempt, TaskStatusDetail detail)
    {
        var timestamp = writes.NextTimestamp();
        writes.WriteStatus(
            root.Id, root.Method!.Task.Index, timestamp, new TaskStatus(generation, state, attempt, timestamp, turn.Self, detail));
    }
}
