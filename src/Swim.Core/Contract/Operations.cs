using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Something that is done to a workflow by hand. Answered with <see cref="Operated"/>, at the workflow's acknowledgement level.
/// </summary>
public abstract record OperateCommand(string Namespace, WorkflowId Id) : Command
{
    /// <summary>Bytes of <see cref="Reason"/>.</summary>
    public const int ReasonBytesMax = 1_024;

    /// <summary>The same ID is the same request: it is carried out once.</summary>
    public string RequestId { get; init; } = "";

    /// <summary>For the history.</summary>
    public string Reason { get; init; } = "";
}

/// <summary>Run tasks again: all that failed or were cancelled, unless <paramref name="Task"/> names one.</summary>
public sealed record RetryCommand(string Namespace, WorkflowId Id, string Task = "") : OperateCommand(Namespace, Id)
{
    /// <summary>Also all that depend on the task.</summary>
    public bool WithDependents { get; init; }

    /// <summary>A new effect is wanted.</summary>
    public bool NewKey { get; init; }

    /// <summary>Only say which tasks it would be.</summary>
    public bool IsDryRun { get; init; }
}

/// <summary>Start nothing more in a workflow's tree, or go on.</summary>
public sealed record PauseCommand(string Namespace, WorkflowId Id, bool IsPaused) : OperateCommand(Namespace, Id);

/// <summary>Delete a workflow that has ended, with its children.</summary>
public sealed record DeleteCommand(string Namespace, WorkflowId Id) : OperateCommand(Namespace, Id);

/// <summary>It is done. Of a retry: the first <see cref="NamedMax"/> tasks by their paths, and how many there are.</summary>
public sealed record Operated(AckLevel Acked, IReadOnlyList<string> Tasks, int Count) : Reply
{
    /// <summary>Most of <see cref="Tasks"/>.</summary>
    public const int NamedMax = 1_000;
}
