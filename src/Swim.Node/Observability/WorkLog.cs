using Microsoft.Extensions.Logging;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Node.Observability;

/// <summary>
/// The log events about workflows and their tasks. Each has the field <c>Workflow</c>, and events about a task also have <c>Task</c> and
/// <c>Attempt</c>. Arguments, outputs and error messages are users' data, and are never logged. Routine events have the Debug level,
/// because there may be thousands per second.
/// </summary>
internal sealed partial class WorkLog(ILogger logger)
{
    /// <summary>A workflow was submitted. Logged by the node that received it.</summary>
    [LoggerMessage(1100, LogLevel.Debug, "Workflow {Workflow} submitted here, stored with level {Acked}, existing {Existing}")]
    public partial void Submitted(WorkflowId workflow, AckLevel acked, bool existing);

    /// <summary>
    /// A cancellation was requested. Logged by the node that received it. <c>State</c> is the state immediately afterward.
    /// </summary>
    [LoggerMessage(1101, LogLevel.Information, "Workflow {Workflow} cancelled through this node; it is {State}")]
    public partial void CancelAsked(WorkflowId workflow, WorkflowState state);

    // Level: Debug on success, otherwise Information
    /// <summary>A workflow finished. Two nodes can log this if one takes over from the other at that moment.</summary>
    [LoggerMessage(EventId = 1102, Message = "Workflow {Workflow} ended: {State}")]
    public partial void Ended(LogLevel level, WorkflowId workflow, WorkflowState state);

    /// <summary>
    /// A workflow was cancelled as a duplicate, because the workflow <c>Holder</c> has the same
    /// <see href="docs/reference/guarantees.md#idempotent-submissions">idempotency key</see>.
    /// </summary>
    [LoggerMessage(1103, LogLevel.Warning,
        "Workflow {Workflow} is cancelled: {Holder} has the same idempotency key. Different nodes received the two submissions")]
    public partial void Yielded(WorkflowId workflow, WorkflowId holder);

    /// <summary>
    /// A <see href="docs/operations/troubleshooting.md#a-job-ran-twice">task ran twice</see>, and its stored result was replaced. Clients
    /// may have seen the earlier result. Logged by each owner that sees the change.
    /// </summary>
    [LoggerMessage(1104, LogLevel.Warning,
        "Task {Task} of workflow {Workflow}: {State} by attempt {Attempt} on {Executor} replaces {Displaced} on {DisplacedExecutor}, which clients may have seen. See 'swim merges'")]
    public partial void Flipped(
        WorkflowId workflow, string task, int attempt, TaskState state, NodeId executor, TaskState displaced, NodeId displacedExecutor);

    /// <summary>
    /// A workflow was given its <see href="docs/reference/api.md#prevent-duplicate-submissions">idempotency key</see> without a majority of
    /// the key's owners. Another workflow with the same key may also run.
    /// </summary>
    [LoggerMessage(1105, LogLevel.Warning,
        "Workflow {Workflow} was given its idempotency key without a quorum, so another workflow with the same key may also run. "
        + "Run 'swim members' to see which nodes are down")]
    public partial void KeyUnconfirmed(WorkflowId workflow);

    /// <summary>
    /// This node has waited for a majority as long as <c>DecideAloneAfter</c> allows, and now makes
    /// <see href="docs/operations/troubleshooting.md#work-waits-for-a-quorum">irreversible decisions</see> alone. <c>Workflow</c> is an
    /// example. Logged at most once a minute.
    /// </summary>
    [LoggerMessage(1106, LogLevel.Warning,
        "This node has waited for a majority as long as DecideAloneAfter allows, and now decides alone, for example about workflow "
        + "{Workflow}. If the other nodes are still running, it may fail or compensate work that they have finished")]
    public partial void DecidedAlone(WorkflowId workflow);

    /// <summary>
    /// <c>Count</c> decisions have <see href="docs/operations/troubleshooting.md#work-waits-for-a-quorum">waited for a quorum</see> for
    /// more than five seconds. <c>Workflow</c> has waited longest, and <c>Reason</c> names the missing nodes. Logged at most once an hour.
    /// </summary>
    [LoggerMessage(1107, LogLevel.Warning, "Held decisions: {Count}, such as one of workflow {Workflow}. {Reason}")]
    public partial void Held(int count, WorkflowId workflow, string reason);

    /// <summary>An attempt was assigned to a node. <c>WaitedMs</c> is the time since the task became ready.</summary>
    [LoggerMessage(
        1110, LogLevel.Debug, "Attempt {Attempt} of task {Task} of workflow {Workflow} assigned to {Executor} after {WaitedMs} ms")]
    public partial void Claimed(WorkflowId workflow, string task, int attempt, NodeId executor, long waitedMs);

    /// <summary>A task started, succeeded or was cancelled.</summary>
    [LoggerMessage(1111, LogLevel.Debug, "Task {Task} of workflow {Workflow} is {State}, attempt {Attempt} on {Executor}")]
    public partial void Moved(WorkflowId workflow, string task, int attempt, TaskState state, NodeId executor);

    /// <summary>An attempt failed, and the task will be retried.</summary>
    [LoggerMessage(1112, LogLevel.Information,
        "Attempt {Attempt} of task {Task} of workflow {Workflow} failed on {Executor} with {Code}; it will be retried")]
    public partial void WillRetry(WorkflowId workflow, string task, int attempt, NodeId executor, string code);

    /// <summary>A task failed permanently.</summary>
    [LoggerMessage(1113, LogLevel.Warning, "Task {Task} of workflow {Workflow} failed with {Code}, attempt {Attempt} on {Executor}")]
    public partial void Failed(WorkflowId workflow, string task, int attempt, NodeId executor, string code);

    /// <summary>An attempt was lost with the node that was running it.</summary>
    [LoggerMessage(1114, LogLevel.Warning, "Attempt {Attempt} of task {Task} of workflow {Workflow} was lost with {Executor}")]
    public partial void Lost(WorkflowId workflow, string task, int attempt, NodeId executor);

    /// <summary>An attempt was interrupted by a graceful shutdown of its node or worker.</summary>
    [LoggerMessage(1172, LogLevel.Information,
        "Attempt {Attempt} of task {Task} of workflow {Workflow} was interrupted by an orderly stop on {Executor}")]
    public partial void Interrupted(WorkflowId workflow, string task, int attempt, NodeId executor);

    /// <summary>An attempt was preempted.</summary>
    [LoggerMessage(1115, LogLevel.Information, "Attempt {Attempt} of task {Task} of workflow {Workflow} was preempted on {Executor}")]
    public partial void Preempted(WorkflowId workflow, string task, int attempt, NodeId executor);

    /// <summary>An attempt was assigned to a node other than its preferred node, <c>Home</c>.</summary>
    [LoggerMessage(1116, LogLevel.Debug, "{Executor} took attempt {Attempt} of task {Task} of workflow {Workflow} from {Home}")]
    public partial void Stolen(WorkflowId workflow, string task, int attempt, NodeId executor, NodeId home);

    /// <summary>Compensation has started for a workflow or for one element of a loop.</summary>
    [LoggerMessage(1140, LogLevel.Warning, "Workflow {Workflow} rolls back {Part}")]
    public partial void RollsBack(WorkflowId workflow, string part);

    /// <summary>A compensation succeeded.</summary>
    [LoggerMessage(1141, LogLevel.Information, "The effect of {Path} in workflow {Workflow} is undone")]
    public partial void Undone(WorkflowId workflow, string path);

    /// <summary>
    /// A <see href="docs/guide/sagas.md#recover-from-a-failed-compensation">compensation failed permanently</see>. Run <c>swim retry</c>,
    /// or resolve it manually and run <c>swim waive</c>.
    /// </summary>
    [LoggerMessage(1142, LogLevel.Error,
        "The undo of {Path} in workflow {Workflow} has failed with {Code}. Use 'swim retry', or settle it by hand and use 'swim waive'")]
    public partial void UndoFailed(WorkflowId workflow, string path, string code);

    /// <summary>
    /// A workflow method finished with <see href="docs/guide/signals.md#drain-signals-before-returning">signals that it never
    /// received</see>.
    /// </summary>
    [LoggerMessage(1175, LogLevel.Warning,
        "Workflow {Workflow} finished without receiving {Count} of its signals, such as '{Name}'. 'swim history' shows their payloads. "
        + "Check the name and the recipient, or drain the signals with a timeout of zero just before the method returns")]
    public partial void SignalsLeftOver(WorkflowId workflow, int count, string name);

    /// <summary>
    /// Calls of a workflow method have waited over a minute for a cancelled child workflow to clean up. If they don't depend on the
    /// cleanup, set <see href="docs/guide/child-workflows.md#continue-while-a-child-cleans-up"><c>BackgroundCleanup</c></see>.
    /// </summary>
    [LoggerMessage(1185, LogLevel.Warning,
        "Workflow {Workflow} has {Count} calls, such as '{Name}', that have waited over a minute for the cancelled child workflow {Child} "
        + "to clean up. Run 'swim explain' for the child. If later calls don't depend on the cleanup, set StepOptions.BackgroundCleanup on "
        + "the call of the child")]
    public partial void CallsAwaitCleanup(WorkflowId workflow, int count, string name, WorkflowId child);

    /// <summary>
    /// A <see href="docs/guide/workflow-messages.md">message to another workflow</see> failed after its sender had stopped waiting. To
    /// handle the error, await the step.
    /// </summary>
    [LoggerMessage(1235, LogLevel.Warning,
        "Workflow {Workflow} no longer waits for its step '{Name}', which has failed with {Code}: {Reason} To handle such an error, await "
        + "the step")]
    public partial void MessageRejected(WorkflowId workflow, string name, string code, string reason);

    /// <summary>A message to another workflow has been retried for a minute. The retries continue.</summary>
    [LoggerMessage(1236, LogLevel.Warning,
        "Workflow {Workflow} has been retrying its step '{Name}' for a minute, and keeps retrying. The last error was {Code}: {Reason}")]
    public partial void MessageDelayed(WorkflowId workflow, string name, string code, string reason);

    /// <summary>
    /// A run <see href="docs/guide/entities.md#continue-as-a-new-run">carried over signals</see> for the second time, because the method
    /// never waited for them. Check the signal's name.
    /// </summary>
    [LoggerMessage(1174, LogLevel.Warning,
        "Workflow {Workflow} inherited {Count} signals that its previous run never waited for, such as '{Name}'. They are copied to every "
        + "new run. Add a handler for that name, or list the signals with 'swim get' and remove them with 'swim discard'")]
    public partial void SignalsPassedOver(WorkflowId workflow, int count, string name);

    /// <summary>A workflow was deleted after its retention period. Logged by the node that schedules it.</summary>
    [LoggerMessage(1130, LogLevel.Debug, "Workflow {Workflow} ({State}) is deleted after its retention period")]
    public partial void Collected(WorkflowId workflow, WorkflowState state);

    /// <summary>
    /// A <see href="docs/operations/troubleshooting.md#workflows-are-rejected">workflow from another node was rejected</see>, because it is
    /// unknown here and so old that it was probably deleted already.
    /// </summary>
    [LoggerMessage(1131, LogLevel.Warning,
        "Rejected workflow {Workflow} from {From}: it was probably deleted here already. Check that node's backup and clock")]
    public partial void BelowFloor(WorkflowId workflow, NodeId from);

    /// <summary>
    /// A <see href="docs/operations/troubleshooting.md#workflows-are-rejected">workflow was quarantined</see>, because the other owners
    /// have deleted it or corruption has destroyed its definition.
    /// </summary>
    [LoggerMessage(1132, LogLevel.Error,
        "Workflow {Workflow} is quarantined: other owners have deleted it, or its definition is lost. See 'swim log quarantined'")]
    public partial void SetAside(WorkflowId workflow);

    /// <summary>
    /// An unfinished workflow was deleted, because node <c>From</c> has a deletion of another submission with the same ID. This is harmless
    /// if that submission was a duplicate. If you had reused the key of a deleted job, submit the new job again.
    /// </summary>
    [LoggerMessage(1209, LogLevel.Warning,
        "Unfinished workflow {Workflow} was deleted, because node {From} has a deletion of another submission with the same ID. "
        + "If you had reused its key, submit it again")]
    public partial void DeletedUnfinished(WorkflowId workflow, NodeId from);

    /// <summary>An attempt started. Logged by the node that runs it.</summary>
    [LoggerMessage(1120, LogLevel.Debug, "Attempt {Attempt} of task {Task} of workflow {Workflow} starts here: {Tool}")]
    public partial void Begun(WorkflowId workflow, string task, int attempt, string tool);

    /// <summary>An attempt finished. Logged by the node that ran it.</summary>
    [LoggerMessage(
        1121, LogLevel.Debug, "Attempt {Attempt} of task {Task} of workflow {Workflow} ended here after {DurationMs} ms: {Outcome} {Code}")]
    public partial void Finished(WorkflowId workflow, string task, int attempt, AttemptOutcomeKind outcome, string code, long durationMs);
}
