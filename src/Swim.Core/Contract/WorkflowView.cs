using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Reads the state of a workflow and its tasks, optionally waiting for it to finish or change. The reply is <c>Shown</c>.
/// </summary>
/// <param name="Namespace">The namespace to which the workflow was submitted.</param>
/// <param name="Id">The workflow's ID.</param>
/// <param name="Wait">How long to wait for the workflow to finish before returning its current state. Zero returns immediately.</param>
/// <param name="Known">
/// The fingerprint of the view that the caller already has, or 0. If set, the wait also ends as soon as the view differs.
/// </param>
internal sealed record GetCommand(string Namespace, WorkflowId Id, TimeSpan Wait, ulong Known = 0) : WorkflowCommand(Namespace, Id)
{
    /// <summary>The only task to return, with its complete output of any size. If empty, all tasks are returned.</summary>
    public string Task { get; init; } = "";

    /// <summary>The range of task indexes to return, or null for all tasks.</summary>
    public (int From, int Count)? Page { get; init; }

    /// <summary>The view that <see cref="Known"/> identifies, if the caller has it. It isn't forwarded to other nodes.</summary>
    public WorkflowView? Seen { get; init; }

    /// <summary>
    /// True if the owner may omit the tasks that are unchanged since the view <see cref="Known"/>. The forwarding node sets this.
    /// </summary>
    internal bool AcceptsDelta { get; init; }

    /// <summary>True to be redirected to a later run if the run has continued in a chain that counts as one piece of work.</summary>
    internal bool FollowsChain { get; init; }

    /// <summary>True if an occurrence of a schedule waits for the reply. An archived workflow is then loaded ahead of others.</summary>
    internal bool IsUrgent { get; init; }

    /// <summary>True if the caller reads neither the workflow's output nor those of its tasks. An older owner still sends them.</summary>
    internal bool OmitsOutputs { get; init; }

    internal override bool IsRead => true;

    internal override TimeSpan ServiceTime => Wait;
}

/// <summary>The reply to a <c>GetCommand</c>: the current view of a workflow.</summary>
internal sealed record Shown(WorkflowView View) : Reply
{
    /// <summary>If the view has only a page of the tasks, the index of its first task and the workflow's total number of tasks.</summary>
    public (int From, int Total)? Page { get; init; }

    /// <summary>True if the view omits the unchanged tasks that the forwarding node already has. This is used only between nodes.</summary>
    internal bool IsDelta { get; init; }
}

/// <summary>
/// Describes a workflow to clients. It is a snapshot that is derived from one replica's state at one moment. <c>Layers</c> is the length of
/// the longest chain of dependencies, and <c>Durable</c> says how durable the shown state is. <c>SupersededBy</c> is the workflow that
/// replaced this one, or that kept the idempotency key after both were submitted during a partition.
/// </summary>
internal sealed record WorkflowView(
    WorkflowId Id,
    string Namespace,
    string Name,
    WorkflowState State,
    IReadOnlyList<TaskView> Tasks,
    ReadOnlyMemory<byte> Output,
    int Layers,
    long CreatedUnixMs,
    long FinishedUnixMs,
    AckLevel Durable,
    WorkflowId? SupersededBy = null)
{
    /// <summary>The name in the submitter's token, or an empty string if there was no token.</summary>
    public string SubmittedBy { get; init; } = "";

    /// <summary>The name in the token of the caller who cancelled the workflow, or an empty string.</summary>
    public string CancelledBy { get; init; } = "";

    /// <summary>
    /// Reports the tasks that ran twice and the attempts that received a replaced result. It is null if there were no such conflicts.
    /// </summary>
    public MergeReport? Merges { get; init; }

    /// <summary>The labels, parent and pause state, or null if the workflow has none of them.</summary>
    public RunFacts? Facts { get; init; }

    /// <summary>The workflow's activity and key. They aren't part of the view's fingerprint, because they change with time.</summary>
    internal RunBrief? Brief { get; init; }
}

/// <summary>Describes a task to clients. If a task has finished more than once, the view shows the result that won the merge.</summary>
/// <param name="Id">The task's name within the workflow.</param>
/// <param name="Tool">The tool that the task runs.</param>
/// <param name="DependsOn">The names of the tasks that this task depends on.</param>
/// <param name="State">The task's state.</param>
/// <param name="Attempt">The number of the latest attempt, starting at 1, or 0 if no attempt has started.</param>
/// <param name="Executor">The node of the latest attempt, or <c>NodeId.None</c>.</param>
/// <param name="Output">The result, as JSON in UTF-8. It is empty if there is no result, or if the result was omitted.</param>
/// <param name="OutputBytes">The size of the result. It exceeds the length of <paramref name="Output"/> if the result was omitted.</param>
/// <param name="Failure">The reason why the task failed, is waiting or was skipped, or null.</param>
/// <param name="StartedUnixMs">
/// The time at which the attempt started, by its executor's clock. While it runs, this is the time at which it was assigned, by the owner's
/// clock. It is 0 if unknown.
/// </param>
/// <param name="FinishedUnixMs">
/// The time at which the task finished, by the clock of the owner that stored the outcome. It is 0 if the task hasn't finished.
/// </param>
internal sealed record TaskView(
    string Id,
    string Tool,
    IReadOnlyList<string> DependsOn,
    TaskState State,
    int Attempt,
    NodeId Executor,
    ReadOnlyMemory<byte> Output,
    int OutputBytes,
    TaskFailure? Failure,
    long StartedUnixMs,
    long FinishedUnixMs)
{
    /// <summary>The number of times that the task has been reopened.</summary>
    public int Generation { get; init; }

    /// <summary>The progress of the running attempt, or null if the attempt has reported none.</summary>
    public TaskProgress? Progress { get; init; }

    /// <summary>The child workflow that the task runs, or null.</summary>
    public WorkflowId? Child { get; init; }

    /// <summary>The attempts that produced no result, newest first, as far as they fit in the reply.</summary>
    public IReadOnlyList<AttemptView> Attempts { get; init; } = [];

    /// <summary>The number of attempts of this generation, from the second on, whose errors and logs were dropped.</summary>
    public int DroppedAttempts { get; init; }

    /// <summary>
    /// The names of up to <see cref="MergeReport.NamedMax"/> tasks whose results this task received, and which a merge has since replaced.
    /// </summary>
    public IReadOnlyList<string> StaleInputs { get; init; } = [];
}
