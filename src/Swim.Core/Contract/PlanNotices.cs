using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Reports that a peer has seen writes from this node that this node doesn't have. The node's disk must have been reverted to an older
/// state, such as a backup. The node switches to a new writer ID (the identity that marks its writes), and copies the missing data from its
/// peers. This notice is unrelated to the rollback of a workflow.
/// </summary>
/// <param name="Teller">The peer that had seen the writes.</param>
internal sealed record RollbackDetected(NodeId Teller) : Notice;

/// <summary>Reports that this node, as the workflow's planner, assigned an attempt to an executor.</summary>
/// <param name="Workflow">The task's workflow.</param>
/// <param name="Task">The task's name within the workflow.</param>
/// <param name="Attempt">The attempt number, starting at 1.</param>
/// <param name="Executor">The node that will run the attempt.</param>
/// <param name="Waited">
/// How long the task waited for a slot after its last dependency finished or its retry was due. The time is computed from stored
/// timestamps, so it has millisecond precision and depends on the clocks of the nodes that wrote them. It is zero if the attempt replaces a
/// lost one.
/// </param>
internal sealed record TaskClaimed(WorkflowId Workflow, string Task, int Attempt, NodeId Executor, TimeSpan Waited) : Notice;

/// <summary>
/// Reports that this node stored a new state for a task. An assignment is reported with <see cref="TaskClaimed"/> instead.
/// </summary>
/// <param name="Workflow">The task's workflow.</param>
/// <param name="Task">The task's name within the workflow.</param>
/// <param name="Attempt">The attempt number, starting at 1, or 0 if no attempt was made.</param>
/// <param name="State">The task's new state.</param>
/// <param name="Executor">The node that ran the attempt, or <c>NodeId.None</c>.</param>
/// <param name="ErrorCode">The error code that explains the state, or an empty string.</param>
internal sealed record TaskMoved(WorkflowId Workflow, string Task, int Attempt, TaskState State, NodeId Executor, string ErrorCode) : Notice;

/// <summary>
/// Reports that an attempt ended without an outcome, because its executor failed or stopped it. The task runs again elsewhere, if its
/// settings allow that.
/// </summary>
/// <param name="Workflow">The task's workflow.</param>
/// <param name="Task">The task's name within the workflow.</param>
/// <param name="Attempt">The attempt number.</param>
/// <param name="Executor">The node that was running the attempt.</param>
internal sealed record AttemptLost(WorkflowId Workflow, string Task, int Attempt, NodeId Executor) : Notice
{
    /// <summary>True if a graceful shutdown interrupted the attempt, which doesn't count as a loss.</summary>
    internal bool WasStopped { get; init; }
}

/// <summary>Reports that an attempt gave up its slot to a task with a higher priority. Its task is queued again.</summary>
internal sealed record AttemptPreempted(WorkflowId Workflow, string Task, int Attempt, NodeId Executor) : Notice;

/// <summary>Reports that an attempt was assigned to a node other than its task's preferred (home) node.</summary>
internal sealed record TaskStolen(WorkflowId Workflow, string Task, int Attempt, NodeId Executor, NodeId Home) : Notice;

/// <summary>
/// Reports that a workflow is cancelled because, after a partition healed, another workflow had the same idempotency key.
/// </summary>
/// <param name="Workflow">The cancelled workflow.</param>
/// <param name="Holder">The workflow that keeps the key.</param>
internal sealed record KeyYielded(WorkflowId Workflow, WorkflowId Holder) : Notice;

/// <summary>Reports that a workflow was given its key without a quorum, so another workflow may have the same key.</summary>
internal sealed record KeyUnconfirmed(WorkflowId Workflow) : Notice;

/// <summary>
/// Reports that this node has stopped waiting for a majority, and makes its held decisions alone. It is sent at most once a minute, and
/// names one of the workflows.
/// </summary>
internal sealed record DecidedAlone(WorkflowId Workflow) : Notice;

/// <summary>
/// Reports that a merge replaced a task's outcome on this node, because two parts of the cluster had both run the task. Every owner that
/// sees the change reports it, not only the planner.
/// </summary>
/// <param name="Workflow">The task's workflow.</param>
/// <param name="Task">The task's name within the workflow.</param>
/// <param name="From">The previous outcome.</param>
/// <param name="FromExecutor">The node that produced the previous outcome.</param>
/// <param name="To">The winning outcome.</param>
/// <param name="Attempt">The number of the winning attempt.</param>
/// <param name="ToExecutor">The node that ran the winning attempt.</param>
internal sealed record WinnerFlipped(
    WorkflowId Workflow, string Task, TaskState From, NodeId FromExecutor, TaskState To, int Attempt, NodeId ToExecutor) : Notice;

/// <summary>
/// Reports that a workflow has finished. Its planner reports this, so two nodes may both report it if the planner changes at that moment.
/// </summary>
/// <param name="Workflow">The workflow's ID.</param>
/// <param name="State">The final state.</param>
internal sealed record WorkflowEnded(WorkflowId Workflow, WorkflowState State) : Notice
{
    /// <summary>The length of the workflow's longest chain of dependent stages or tasks.</summary>
    public int Stages { get; init; }

    /// <summary>The time since the workflow was submitted.</summary>
    public TimeSpan Took { get; init; }
}

/// <summary>Reports that a workflow was deleted because its retention period expired. Its planner reports this.</summary>
/// <param name="Workflow">The workflow's ID.</param>
/// <param name="State">The workflow's final state.</param>
internal sealed record WorkflowCollected(WorkflowId Workflow, WorkflowState State) : Notice;

/// <summary>
/// Reports that this node rejected a workflow from a peer. The workflow is unknown here, and was submitted before the bucket's low-water
/// mark (the time up to which this node has forgotten deletions), so it has probably been deleted.
/// </summary>
/// <param name="Workflow">The workflow's ID.</param>
/// <param name="From">The peer that still stores the workflow.</param>
internal sealed record WorkflowRefused(WorkflowId Workflow, NodeId From) : Notice;

/// <summary>
/// Reports that this node has quarantined a workflow, and hides it from clients, because every other home owner rejects it.
/// </summary>
/// <param name="Workflow">The workflow's ID.</param>
internal sealed record WorkflowSetAside(WorkflowId Workflow) : Notice;

/// <summary>Reports that clusters that each had stored workflows have become one cluster, and are merging all their data.</summary>
internal sealed record ClustersJoined : Notice;

/// <summary>
/// Reports that this node can't delete expired workflows, because it has received nothing from some member for more than twice the grace
/// period. The notice is repeated only if the node catches up and then falls behind again.
/// </summary>
/// <param name="Lag">The age of the horizon, which is the time up to which this node has received all members' writes.</param>
internal sealed record FloorLagging(TimeSpan Lag) : Notice;

/// <summary>Reports that one of this planner's circuit breakers has changed its state.</summary>
internal sealed record BreakerMoved(string Namespace, string Category, BreakerState State) : Notice;

/// <summary>Reports that the circuit breaker for one pool of a worker that is connected to this node has changed its state.</summary>
internal sealed record WorkerBreakerMoved(string Worker, string Pool, BreakerState State) : Notice;

/// <summary>The state of a circuit breaker, which determines whether attempts may start.</summary>
internal enum BreakerState
{
    /// <summary>All attempts may start.</summary>
    Closed,

    /// <summary>No attempt may start.</summary>
    Open,

    /// <summary>One attempt at a time may start, as a probe.</summary>
    HalfOpen,
}

/// <summary>Reports that an attempt has failed, whether or not it will be retried.</summary>
internal sealed record AttemptFailed(string Tool, string Code) : Notice;

/// <summary>
/// Reports that an attempt or a top-level workflow has finished, so that the host can record a span for distributed tracing.
/// </summary>
/// <param name="Trace">
/// The submitter's W3C <c>traceparent</c>, followed by a space and its <c>tracestate</c>. It is empty if there is no trace context.
/// </param>
/// <param name="Workflow">The top-level workflow.</param>
/// <param name="Name">The attempt's tool, or the workflow's name.</param>
/// <param name="StartedUnixMs">
/// The start time, by the executor's clock for an attempt. For a workflow, it is the time of the submission.
/// </param>
/// <param name="EndedUnixMs">The finish time, by the executor's clock for an attempt, and by the planner's clock for a workflow.</param>
/// <param name="Failure">The failure, or <c>TaskFailure.None</c> after a success.</param>
internal sealed record SpanEnded(string Trace, WorkflowId Workflow, string Name, long StartedUnixMs, long EndedUnixMs, TaskFailure Failure)
    : Notice
{
    /// <summary>The path of the attempt's task. It is empty for a workflow.</summary>
    public string Task { get; init; } = "";

    /// <summary>The attempt number, starting at 1.</summary>
    public int Attempt { get; init; }

    /// <summary>The node that ran the attempt.</summary>
    public NodeId Executor { get; init; }
}

/// <summary>Reports that a stage of a workflow has finished, and how long it took.</summary>
internal sealed record StageEnded(string Stage, TimeSpan Took) : Notice;

/// <summary>
/// Reports that the first compensation of a saga was assigned. <c>Element</c> is the path of the loop element that rolls back, or empty for
/// the whole workflow.
/// </summary>
internal sealed record RollbackBegun(WorkflowId Workflow, string Element) : Notice;

/// <summary>Reports that the compensation of a task has finished. <c>Code</c> is the error code, or empty after a success.</summary>
internal sealed record UndoEnded(WorkflowId Workflow, string Task, string Code) : Notice;

/// <summary>
/// Reports that ready tasks need a tool that no worker has served for five minutes. Their planner reports this, and repeats it every hour.
/// </summary>
/// <param name="Tool">The tool that the tasks need.</param>
/// <param name="Count">The number of such tasks that this node plans.</param>
/// <param name="Why">A short message that says what is missing.</param>
internal sealed record TasksUnserved(string Tool, int Count, string Why) : Notice;
