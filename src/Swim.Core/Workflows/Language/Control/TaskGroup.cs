using System.Text.Json.Nodes;

namespace Swim.Core.Workflows.Control;

/// <summary>What a child workflow has beside its tasks: when it is complete, and what its parent gets.</summary>
public sealed record TaskGroup(GroupKind Kind)
{
    /// <summary>How many elements must succeed.</summary>
    public Completion Completion { get; init; }

    /// <summary>Takes the place of the results after a success; null for none.</summary>
    public GroupValue? Aggregate { get; init; }

    /// <summary>Takes the place of a failure; null for none.</summary>
    public GroupValue? Fallback { get; init; }

    /// <summary>True where each task waits for the end of the one before it.</summary>
    public bool IsSequential { get; init; }

    /// <summary>What a stage does about tasks that fail.</summary>
    public PartialFailure OnPartialFailure { get; init; }

    /// <summary>Of an undo: whether it runs for an effect without a success.</summary>
    public IfUnknown IfUnknown { get; init; }

    /// <summary>True where all tasks run once for each element. Else each task is an element.</summary>
    public bool IsRepeated => Kind is GroupKind.Each or GroupKind.Replicas;
}

/// <summary>A value of a document, which may be null.</summary>
public sealed record GroupValue(JsonNode? Json);

/// <summary>What a child was written as.</summary>
public enum GroupKind
{
    /// <summary><c>tasks</c> inside a task.</summary>
    Tasks,

    /// <summary><c>foreach</c> or <c>matrix</c>.</summary>
    Each,

    /// <summary><c>replicas</c>.</summary>
    Replicas,

    /// <summary>An element of <c>stages</c>.</summary>
    Stage,

    /// <summary><c>run</c>: another document, with its own input.</summary>
    Run,

    /// <summary>An element of a loop with <c>rollback: each</c>.</summary>
    Saga,

    /// <summary><c>compensate</c>.</summary>
    Undo,
}

/// <summary>What a rollback does about a task that was claimed and has no success.</summary>
public enum IfUnknown
{
    /// <summary>It reports the task.</summary>
    Skip,

    /// <summary>It runs the compensation.</summary>
    Run,
}

/// <summary>What a stage does about tasks that fail.</summary>
public enum PartialFailure
{
    /// <summary>It fails.</summary>
    Abort,

    /// <summary>It succeeds, with null for their outputs.</summary>
    Continue,

    /// <summary>It succeeds, with their errors for their outputs.</summary>
    Collect,
}
