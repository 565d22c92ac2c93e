using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// The settings that only a child workflow has, such as a loop, group or stage. They determine when the child is complete, and which result
/// its parent's task receives.
/// </summary>
internal sealed record TaskGroup(GroupKind Kind)
{
    /// <summary>The rule for how many elements must succeed.</summary>
    public Completion Completion { get; init; }

    /// <summary>The value that replaces the results if the completion rule is met, or null if there is none.</summary>
    public GroupValue? Aggregate { get; init; }

    /// <summary>The value with which the child succeeds if it would otherwise fail, or null if there is none.</summary>
    public GroupValue? Fallback { get; init; }

    /// <summary>True if each task waits for the previous task to finish.</summary>
    public bool IsSequential { get; init; }

    /// <summary>What a stage does if some of its tasks fail.</summary>
    public PartialFailure OnPartialFailure { get; init; }

    /// <summary>For a compensation, whether it also runs if the original task has no successful result.</summary>
    public IfUnknown IfUnknown { get; init; }

    /// <summary>True for a loop, in which all tasks run once for each element. Otherwise, each task counts as one element.</summary>
    public bool IsRepeated => Kind is GroupKind.Each or GroupKind.Replicas;
}

/// <summary>Wraps a JSON value from a document, so that a JSON null can be distinguished from a missing setting.</summary>
internal sealed record GroupValue(JsonNode? Json);

/// <summary>The construct in the document that a child workflow was compiled from.</summary>
internal enum GroupKind
{
    /// <summary>A group, which is <c>tasks</c> inside a task.</summary>
    Tasks,

    /// <summary>A <c>foreach</c> or <c>matrix</c> loop.</summary>
    Each,

    /// <summary>A task with <c>replicas</c>.</summary>
    Replicas,

    /// <summary>An element of <c>stages</c>.</summary>
    Stage,

    /// <summary>Another document with its own input, started by <c>run</c>.</summary>
    Run,

    /// <summary>An element of a loop with <c>rollback: each</c>.</summary>
    Saga,

    /// <summary>A compensation, defined by <c>compensate</c>.</summary>
    Undo,
}

/// <summary>
/// What a rollback does if a task was assigned to an executor but has no successful result, so that its effect is unknown.
/// </summary>
internal enum IfUnknown
{
    /// <summary>The rollback skips the compensation, and reports the task.</summary>
    Skip,

    /// <summary>The rollback runs the compensation.</summary>
    Run,
}

/// <summary>What a stage does if some of its tasks fail.</summary>
internal enum PartialFailure
{
    /// <summary>The stage fails.</summary>
    Abort,

    /// <summary>The stage succeeds, with null as the output of each failed task.</summary>
    Continue,

    /// <summary>The stage succeeds, with the error as the output of each failed task.</summary>
    Collect,
}
