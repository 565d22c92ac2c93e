using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>How far a write had spread when it was answered; each level includes the ones before it.</summary>
public enum AckLevel : byte
{
    /// <summary>Nothing reached.</summary>
    None = 0,

    /// <summary>Only stand-ins hold it.</summary>
    Hinted = 1,

    /// <summary>On the disk of one owner.</summary>
    Local = 2,

    /// <summary>On the disks of min(2, members) acting owners; the default.</summary>
    K = 3,

    /// <summary>On the disks of every home owner.</summary>
    All = 4,
}

/// <summary>A request from outside or from another node on behalf of one. Every command is answered exactly once.</summary>
public abstract record Command
{
    /// <summary>Who gave it, where that is kept with the workflow; null on a node without TLS.</summary>
    public Principal? By { get; init; }

    /// <summary>
    /// A language level that all members must understand, although the command's bytes do not show it. It stays on the asking node.
    /// </summary>
    public int LeastLevel { get; init; }
}

/// <summary>Store a workflow. The receiving node fixed the id and validated the definition.</summary>
/// <param name="Id">The id; its bucket says who owns it.</param>
/// <param name="Namespace">Never empty.</param>
/// <param name="Key">The idempotency key; empty when there is none.</param>
/// <param name="Definition">Canonical bytes, at most <c>WorkflowLimits.DefinitionBytesMax</c>.</param>
/// <param name="Input">A JSON value in UTF-8; empty when there is none.</param>
/// <param name="Ack">Answer when this level is reached, or with what was reached after a second.</param>
public sealed record SubmitCommand(
    WorkflowId Id, string Namespace, string Key, ReadOnlyMemory<byte> Definition, ReadOnlyMemory<byte> Input, AckLevel Ack) : Command
{
    /// <summary>
    /// What the definition was compiled to, in canonical bytes; empty where that is itself. Only above language level 0.
    /// </summary>
    public ReadOnlyMemory<byte> Plan { get; init; }

    /// <summary>
    /// The submitter's W3C <c>traceparent</c>, a space and its <c>tracestate</c>; or empty. Not sent to nodes of level 0.
    /// </summary>
    public string Trace { get; init; } = "";

    /// <summary>Of the schedule that submits it; else null. Only to nodes of <see cref="RunZone.Level"/>.</summary>
    public RunZone? Zone { get; init; }

    /// <summary>Bytes of <see cref="Trace"/>.</summary>
    public const int TraceBytesMax = 1_024;
}

/// <summary>Show a workflow.</summary>
/// <param name="Namespace">Must be the one it was submitted to.</param>
/// <param name="Id">Which one.</param>
/// <param name="Wait">Answer when it has ended, or with its state after so long; zero answers at once.</param>
/// <param name="Known">Unless zero, the fingerprint of what the asker has: answer also as soon as it looks otherwise.</param>
public sealed record GetCommand(string Namespace, WorkflowId Id, TimeSpan Wait, ulong Known = 0) : Command
{
    /// <summary>Show this task alone, with its output however large; empty: all tasks.</summary>
    public string Task { get; init; } = "";

    /// <summary>Show only so many tasks from that index on; null for all. An owner of the first release shows all.</summary>
    public (int From, int Count)? Page { get; init; }

    /// <summary>The view that <see cref="Known"/> names, if the asker has it. It stays on the asking node.</summary>
    public WorkflowView? Seen { get; init; }

    /// <summary>True: an owner may leave out the tasks that are as in <see cref="Known"/>. Set by the node that passes it on.</summary>
    internal bool TakesChanges { get; init; }
}

/// <summary>Ask for the end of a workflow.</summary>
public sealed record CancelCommand(string Namespace, WorkflowId Id) : Command;

/// <summary>
/// Store an event for a workflow's tree. Answered with <see cref="Submitted"/>, at the workflow's acknowledgement level.
/// </summary>
/// <param name="Namespace">Must be the one it was submitted to.</param>
/// <param name="Id">The workflow, or a child of it.</param>
/// <param name="Name">What waits name.</param>
/// <param name="EventId">The same ID is the same event.</param>
/// <param name="Payload">Canonical JSON.</param>
public sealed record SignalCommand(string Namespace, WorkflowId Id, string Name, string EventId, ReadOnlyMemory<byte> Payload) : Command
{
    /// <summary>Bytes of <see cref="Payload"/>.</summary>
    public const int PayloadBytesMax = 32 * 1024;
}

/// <summary>Take a member off the ring for good.</summary>
/// <param name="Node">Which: Dead or Left, as who serves this sees it.</param>
/// <param name="Force">Also where most members cannot be reached.</param>
public sealed record RemoveMemberCommand(NodeId Node, bool Force) : Command;

/// <summary>From now on the cluster uses that language level. Given by a node before the first command that needs it.</summary>
/// <param name="Level">At least 1.</param>
public sealed record RaiseLevelCommand(int Level) : Command;

/// <summary>The answer to a <see cref="Command"/>.</summary>
public abstract record Reply;

/// <summary>A submission was stored, or was known.</summary>
public sealed record Submitted(WorkflowId Id, AckLevel Acked, bool Existing) : Reply;

/// <summary>What a workflow looks like.</summary>
public sealed record Shown(WorkflowView View) : Reply
{
    /// <summary>Where the view has only some tasks: the index of its first, and how many the workflow has.</summary>
    public (int From, int Total)? Page { get; init; }

    /// <summary>True where the view lacks the tasks that the asking node knows. Only between nodes.</summary>
    internal bool IsChanges { get; init; }
}

/// <summary>The wish to cancel is stored; <paramref name="State"/> is the state then.</summary>
public sealed record CancelAccepted(WorkflowState State) : Reply;

/// <summary>A member is removed.</summary>
/// <param name="Node">Which.</param>
/// <param name="Epoch">Up to which of its boot counters.</param>
/// <param name="Existing">True when it was before.</param>
/// <param name="Acked">How durable that is.</param>
/// <param name="Reachable">How many members could be reached.</param>
/// <param name="Members">Of how many on the ring, the removed one among them.</param>
public sealed record MemberRemoved(NodeId Node, ulong Epoch, bool Existing, AckLevel Acked, int Reachable, int Members) : Reply;

/// <summary>The cluster uses that language level.</summary>
/// <param name="Level">As asked for.</param>
/// <param name="Acked">How durable that is.</param>
public sealed record LevelAccepted(int Level, AckLevel Acked) : Reply;

/// <summary>The command changed nothing.</summary>
/// <param name="Reason">The kind of refusal; the API maps it to a gRPC status.</param>
/// <param name="Code">Stable upper-case words for programs.</param>
/// <param name="Message">For people: what is wrong and what to do.</param>
public sealed record Refused(RefusalReason Reason, string Code, string Message) : Reply
{
    /// <summary>When to try again, where that is known; zero else. Nodes of the first release are not told.</summary>
    public TimeSpan RetryAfter { get; init; }
}

/// <summary>Kinds of refusal.</summary>
public enum RefusalReason : byte
{
    /// <summary>No owner knows it.</summary>
    NotFound = 1,

    /// <summary>No node that could know it answered in time; worth trying again.</summary>
    Unavailable = 2,

    /// <summary>The key is taken by another document.</summary>
    AlreadyExists = 3,

    /// <summary>A limit would be exceeded.</summary>
    ResourceExhausted = 4,

    /// <summary>Not as things stand; trying again changes nothing until they do.</summary>
    FailedPrecondition = 5,
}

/// <summary>A command's answer, for the caller that gave it <paramref name="CommandId"/>.</summary>
public sealed record Answer(long CommandId, Reply Reply) : Output;

/// <summary>
/// A workflow as it is shown: derived from the winning cells of one replica at one moment. <c>SupersededBy</c> is the workflow that has
/// its idempotency key, where both were submitted during a split.
/// </summary>
public sealed record WorkflowView(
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
    /// <summary>The name in the submitter's token; empty if there was none.</summary>
    public string SubmittedBy { get; init; } = "";

    /// <summary>The same of who cancelled it.</summary>
    public string CancelledBy { get; init; } = "";

    /// <summary>Who ran what twice and who was given what lost; null where nothing of that kind happened.</summary>
    public MergeReport? Merges { get; init; }

    /// <summary>Null where it has no labels, no parent and no pause.</summary>
    public RunFacts? Facts { get; init; }
}

/// <summary>A task as it is shown.</summary>
/// <param name="Id">Its name within the workflow.</param>
/// <param name="Tool">What it runs.</param>
/// <param name="DependsOn">Names of the tasks it waits for.</param>
/// <param name="State">Where it stands.</param>
/// <param name="Attempt">The last attempt, from 1; 0 when none was started.</param>
/// <param name="Executor">The node of that attempt, or none.</param>
/// <param name="Output">The winning result as JSON in UTF-8; empty when there is none, or where it is left out.</param>
/// <param name="OutputBytes">The length of the winning result; more than <paramref name="Output"/> has where that is left out.</param>
/// <param name="Failure">Why it failed, waits or is skipped; null when there is nothing to say.</param>
/// <param name="StartedUnixMs">When the shown attempt began, by its executor's clock; while it runs, when it was given out, by its owner's; 0 when unknown.</param>
/// <param name="FinishedUnixMs">When it ended, by the committing owner's clock; 0 when it has not.</param>
public sealed record TaskView(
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
    /// <summary>How often it was opened again.</summary>
    public int Generation { get; init; }

    /// <summary>How far its running attempt is; null where that has said nothing.</summary>
    public TaskProgress? Progress { get; init; }

    /// <summary>The child that it runs; null for none.</summary>
    public WorkflowId? Child { get; init; }

    /// <summary>Its attempts that gave no result, the newest first, as many as fit.</summary>
    public IReadOnlyList<AttemptView> Attempts { get; init; } = [];

    /// <summary>Names of the tasks of which it was given a result that no longer is the winner, at most <see cref="MergeReport.NamedMax"/>.</summary>
    public IReadOnlyList<string> StaleInputs { get; init; } = [];
}
