using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Contract.Journals;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;

namespace Swim.Core.Planning.Methods;

/// <summary>
/// Writes the status of a workflow method's task. After n committed decisions, the task waits in generation 2n - 1, and runs its next
/// decision or finishes in generation 2n. A higher generation wins every merge, so a status from a planner that is behind can't replace a
/// later one.
/// </summary>
internal sealed class MethodStatuses(ReplicaCall call, RunWriter writes)
{
    private const long FirstBackoffMs = 1_000;
    private const long LongestBackoffMs = 3_600_000;
    private const int DoublingsMax = 12;

    /// <summary>Returns true if the status already requests the decision that follows the committed ones.</summary>
    public static bool IsAsking(MethodRun method, TaskStatus? status) =>
        status?.IsControl != true && (status?.Generation ?? 0) >= AskingGenerationOf(method) && (status?.Generation ?? 0) != method.DecidedIn;

    public static bool IsWaiting(MethodRun method, TaskStatus? status) =>
        status is { IsControl: true } && status.Generation >= AskingGenerationOf(method) - 1;

    public void Ask(WorkflowCells root) => Write(root, Next(root, AskingGenerationOf(root.Method!)), TaskState.Pending, 0, TaskStatusDetail.Empty);

    public void Wait(WorkflowCells root)
    {
        var detail = TaskStatusDetail.Empty with { StartedUnixMs = call.Now.WallMs };
        Write(root, Next(root, AskingGenerationOf(root.Method!) - 1), TaskState.Running, 1, detail);
    }

    /// <summary>Makes the next attempt due immediately.</summary>
    public void Repeat(WorkflowCells root, TaskStatus status)
    {
        var detail = TaskStatusDetail.Empty with { Failure = status.Detail.Failure, RetryAtUnixMs = call.Now.WallMs };
        Write(root, status.Generation, TaskState.RetryWait, status.Attempt, detail);
    }

    /// <summary>
    /// Blocks the run after a failed decision, and returns the delay before the retry. Only the status is written, because the failure may
    /// repeat for months.
    /// </summary>
    public TimeSpan Block(WorkflowCells root, int generation, int attempt, TaskFailure why)
    {
        var waitMs = Math.Min(FirstBackoffMs << Math.Clamp(attempt - 1, 0, DoublingsMax), LongestBackoffMs);
        var failure = new TaskFailure(why.Code, CellPayloads.Clip(why.Message, TaskEnds.ErrorMessageBytesMax), Retryable: true);
        var detail = TaskStatusDetail.Empty with { Failure = failure, RetryAtUnixMs = call.Now.WallMs + waitMs };
        Write(root, generation, TaskState.RetryWait, attempt, detail);
        call.Outbox.Notify(new AttemptFailed(root.Method!.Task.Tool, why.Code));
        return TimeSpan.FromMilliseconds(waitMs);
    }

    /// <summary>Writes the outcome that the final decision specifies.</summary>
    public void End(WorkflowCells root, DecisionCommand end)
    {
        var method = root.Method!;
        var generation = Next(root, AskingGenerationOf(method));
        if (end.Kind == CommandKind.Return)
        {
            var result = new ResultValue(generation, 1, NodeId.None, method.Journal.Decisions[^1].Id, Blob.Of(end.Json));
            writes.WriteSuccess(root.Id, method.Task.Index, result, end.Json, TaskStatusDetail.Empty);
            return;
        }

        var (state, failure) = end.Kind == CommandKind.Fail
            ? (TaskState.Failed, new TaskFailure(end.Code, end.Message, Retryable: false))
            : (TaskState.Cancelled, FlowWords.WhyStopped(root) ?? DecisionInputs.Cancellation);
        Write(root, generation, state, 1, TaskStatusDetail.Empty with { Failure = failure });
    }

    private static int AskingGenerationOf(MethodRun method) => 2 * method.Journal.Rounds;

    // The stored status can be ahead of the journal only after a fork, or if decisions were lost.
    private static int Next(WorkflowCells root, int generation) => Math.Max(generation, (root.StatusOf(root.Method!.Task.Index)?.Generation ?? 0) + 1);

    private void Write(WorkflowCells root, int generation, TaskState state, int attempt, TaskStatusDetail detail)
    {
        var stamp = writes.Tick();
        writes.WriteStatus(root.Id, root.Method!.Task.Index, stamp, new TaskStatus(generation, state, attempt, stamp, call.Self, detail));
    }
}
