using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Another node has seen writes of this node that this node knows nothing of: its disk is older than it was, as from a backup. It writes under
/// another id from now on, and takes from the others what it lacks.
/// </summary>
/// <param name="Teller">Who had seen them.</param>
public sealed record RollbackDetected(NodeId Teller) : Notice;

/// <summary>This node, which plans the workflow, granted an attempt to an executor.</summary>
/// <param name="Workflow">Whose task.</param>
/// <param name="Task">Its name within the workflow.</param>
/// <param name="Attempt">From 1.</param>
/// <param name="Executor">Who is to run it.</param>
/// <param name="Waited">
/// How long it waited for a slot: since its last dependency ended, or its retry was due. By the stamps of the cells, so with their
/// milliseconds and their nodes' clocks; zero where an attempt takes the place of a lost one.
/// </param>
public sealed record TaskClaimed(WorkflowId Workflow, string Task, int Attempt, NodeId Executor, TimeSpan Waited) : Notice;

/// <summary>This node wrote where a task stands; for a claim it gives <see cref="TaskClaimed"/> instead.</summary>
/// <param name="Workflow">Whose task.</param>
/// <param name="Task">Its name within the workflow.</param>
/// <param name="Attempt">The attempt it is about, from 1; 0 where none was made.</param>
/// <param name="State">Where it stands now.</param>
/// <param name="Executor">The node of the attempt, or none.</param>
/// <param name="ErrorCode">Why; empty when there is nothing to say.</param>
public sealed record TaskMoved(WorkflowId Workflow, string Task, int Attempt, TaskState State, NodeId Executor, string ErrorCode) : Notice;

/// <summary>An attempt ended with its executor, or because that stopped it: the task runs again elsewhere unless that may not be.</summary>
/// <param name="Workflow">Whose task.</param>
/// <param name="Task">Its name within the workflow.</param>
/// <param name="Attempt">Which one.</param>
/// <param name="Executor">Who ran it.</param>
public sealed record AttemptLost(WorkflowId Workflow, string Task, int Attempt, NodeId Executor) : Notice
{
    /// <summary>True where an orderly stop has interrupted it, which is not counted as a loss.</summary>
    internal bool WasStopped { get; init; }
}

/// <summary>An attempt gave its slot to a task of a higher priority: its task waits again.</summary>
public sealed record AttemptPreempted(WorkflowId Workflow, string Task, int Attempt, NodeId Executor) : Notice;

/// <summary>An attempt went to another executor than its task's home.</summary>
public sealed record TaskStolen(WorkflowId Workflow, string Task, int Attempt, NodeId Executor, NodeId Home) : Notice;

/// <summary>After a split two workflows had one idempotency key: this one is cancelled.</summary>
/// <param name="Workflow">Which one is cancelled.</param>
/// <param name="Holder">Which one keeps the key.</param>
public sealed record KeyYielded(WorkflowId Workflow, WorkflowId Holder) : Notice;

/// <summary>
/// Another end of a task took the place of one that this node held for its end: two parts of the cluster had run it. Said by every owner
/// that sees it, planner or not.
/// </summary>
/// <param name="Workflow">Whose task.</param>
/// <param name="Task">Its name within the workflow.</param>
/// <param name="From">The end that was shown.</param>
/// <param name="FromExecutor">Who ran that attempt.</param>
/// <param name="To">The end that wins.</param>
/// <param name="Attempt">Its attempt.</param>
/// <param name="ToExecutor">Who ran that attempt.</param>
public sealed record WinnerFlipped(WorkflowId Workflow, string Task, TaskState From, NodeId FromExecutor, TaskState To, int Attempt, NodeId ToExecutor) : Notice;

/// <summary>
/// A workflow that this node planned has come to its end. Said by whoever plans it then; where the planner changes at that moment two
/// nodes may say it.
/// </summary>
/// <param name="Workflow">Which one.</param>
/// <param name="State">A terminal state.</param>
public sealed record WorkflowEnded(WorkflowId Workflow, WorkflowState State) : Notice
{
    /// <summary>The length of its longest chain of stages or tasks.</summary>
    public int Stages { get; init; }

    /// <summary>Since its submission.</summary>
    public TimeSpan Took { get; init; }
}

/// <summary>A workflow was forgotten at the end of its retention. Said by who planned it.</summary>
/// <param name="Workflow">Which one.</param>
/// <param name="State">How it had ended.</param>
public sealed record WorkflowCollected(WorkflowId Workflow, WorkflowState State) : Notice;

/// <summary>Another node offered a workflow that is unknown here and older than all that is: it was refused.</summary>
/// <param name="Workflow">Which one.</param>
/// <param name="From">Who holds it.</param>
public sealed record WorkflowRefused(WorkflowId Workflow, NodeId From) : Notice;

/// <summary>Every other home owner refuses a workflow that this node holds: it is kept aside here and shown to nobody.</summary>
/// <param name="Workflow">Which one.</param>
public sealed record WorkflowSetAside(WorkflowId Workflow) : Notice;

/// <summary>Clusters that had each stored work have become one, and merge all of it.</summary>
internal sealed record ClustersJoined : Notice;

/// <summary>This node cannot forget: some member was not heard of for more than twice the grace. Said once, and again after it had caught up.</summary>
/// <param name="Lag">How far the horizon is behind.</param>
public sealed record FloorLagging(TimeSpan Lag) : Notice;

/// <summary>A circuit breaker of this planner has another state.</summary>
public sealed record BreakerMoved(string Namespace, string Category, BreakerState State) : Notice;

/// <summary>The same for the breaker of a worker at this node, for one of its pools.</summary>
public sealed record WorkerBreakerMoved(string Worker, string Pool, BreakerState State) : Notice;

/// <summary>Whether a circuit breaker lets attempts through.</summary>
public enum BreakerState
{
    /// <summary>All.</summary>
    Closed,

    /// <summary>None.</summary>
    Open,

    /// <summary>One at a time.</summary>
    HalfOpen,
}

/// <summary>An attempt has failed, whether or not it is retried.</summary>
public sealed record AttemptFailed(string Tool, string Code) : Notice;

/// <summary>An attempt or a top-level workflow has ended, as a span of a trace.</summary>
/// <param name="Trace">The submitter's <c>traceparent</c>, then a space and its state; empty for none.</param>
/// <param name="Workflow">The top-level workflow.</param>
/// <param name="Name">The tool, or the workflow's name.</param>
/// <param name="StartedUnixMs">By the clock of the executor, or of the submission.</param>
/// <param name="EndedUnixMs">The same.</param>
/// <param name="Failure">None after a success.</param>
public sealed record SpanEnded(string Trace, WorkflowId Workflow, string Name, long StartedUnixMs, long EndedUnixMs, TaskFailure Failure)
    : Notice
{
    /// <summary>The path of the attempt's task; empty for a workflow.</summary>
    public string Task { get; init; } = "";

    /// <summary>From 1.</summary>
    public int Attempt { get; init; }

    /// <summary>Who ran it.</summary>
    public NodeId Executor { get; init; }
}

/// <summary>A stage has ended so long after its start.</summary>
public sealed record StageEnded(string Stage, TimeSpan Took) : Notice;

/// <summary>The first undo of a saga was claimed: of the workflow, or of the element with that path.</summary>
public sealed record RollbackBegun(WorkflowId Workflow, string Element) : Notice;

/// <summary>The undo of a task has ended. The code is empty after a success.</summary>
public sealed record UndoEnded(WorkflowId Workflow, string Task, string Code) : Notice;

/// <summary>Ready tasks wait for what no worker has served for five minutes. Said by their planner, and again each hour.</summary>
/// <param name="Tool">What they need.</param>
/// <param name="Count">How many of them this node plans.</param>
/// <param name="Why">What is missing, in a sentence or two.</param>
public sealed record TasksUnserved(string Tool, int Count, string Why) : Notice;
