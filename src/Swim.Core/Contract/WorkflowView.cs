using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>Show a workflow.</summary>
/// <param name="Namespace">Must be the one it was submitted to.</param>
/// <param name="Id">Which one.</param>
/// <param name="Wait">Answer when it has ended, or with its state after so long; zero answers at once.</param>
/// <param name="Known">Unless zero, the fingerprint of what the asker has: answer also as soon as it looks otherwise.</param>
public sealed record GetCommand(string Namespace, WorkflowId Id, TimeSpan Wait, ulong Known = 0) : WorkflowCommand(Namespace, Id)
{
    /// <summary>Show this task alone, with its output however large; empty: all tasks.</summary>
    public string Task { get; init; } = "";

    /// <summary>Show only so many tasks from that index on; null for all. An owner of the first release shows all.</summary>
    public (int From, int Count)? Page { get; init; }

    /// <summary>The view that <see cref="Known"/> names, if the asker has it. It stays on the asking node.</summary>
    public WorkflowView? Seen { get; init; }

    /// <summary>True: an owner may leave out the tasks that are as in <see cref="Known"/>. Set by the node that passes it on.</summary>
    internal bool TakesChanges { get; init; }

    internal override bool IsRead => true;

    internal override int OwnerLevel => 0;

    internal override TimeSpan OwnTime => Wait;
}

/// <summary>What a workflow looks like.</summary>
public sealed record Shown(WorkflowView View) : Reply
{
    /// <summary>Where the view has only some tasks: the index of its first, and how many the workflow has.</summary>
    public (int From, int Total)? Page { get; init; }

    /// <summary>True where the view lacks the tasks that the asking node knows. Only between nodes.</summary>
    internal bool IsChanges { get; init; }
}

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

    /// <summary>It is no part of the fingerprint, since it changes with the time, and older owners leave it out.</summary>
    internal RunBrief? Brief { get; init; }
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
