using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Contract;

/// <summary>
/// Something that is done to a workflow by hand. Answered with <see cref="Operated"/>, at the workflow's acknowledgement level.
/// </summary>
public abstract record OperateCommand(string Namespace, WorkflowId Id) : WorkflowCommand(Namespace, Id)
{
    /// <summary>Bytes of <see cref="Reason"/>.</summary>
    public const int ReasonBytesMax = 1_024;

    /// <summary>The same ID is the same request: it is carried out once.</summary>
    public string RequestId { get; init; } = "";

    /// <summary>For the history.</summary>
    public string Reason { get; init; } = "";

    internal override bool IsRead => false;

    internal override int OwnerLevel => TaskFlow.Level;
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

    /// <summary>True if a filter has selected the workflow. Such a retry leaves out work that is outdated.</summary>
    internal bool IsBulk { get; init; }

    internal override int ClusterLevel => IsDryRun ? 0 : TaskFlow.Level;
}

/// <summary>Start nothing more in a workflow's tree, or go on.</summary>
public sealed record PauseCommand(string Namespace, WorkflowId Id, bool IsPaused) : OperateCommand(Namespace, Id)
{
    internal override int ClusterLevel => TaskFlow.Level;
}

/// <summary>Delete a workflow that has ended, with its children.</summary>
public sealed record DeleteCommand(string Namespace, WorkflowId Id) : OperateCommand(Namespace, Id);

/// <summary>
/// Undo all effects of a workflow, even after its success; only those of one element where <paramref name="Task"/> names it.
/// </summary>
public sealed record RollbackCommand(string Namespace, WorkflowId Id, string Task = "") : OperateCommand(Namespace, Id)
{
    internal override int OwnerLevel => LanguageLevel.OfFailures;
}

/// <summary>Record that a person has settled the effects of a task, or the one with that key.</summary>
public sealed record WaiveCommand(string Namespace, WorkflowId Id, string Task) : OperateCommand(Namespace, Id)
{
    internal override int OwnerLevel => LanguageLevel.OfFailures;
}

/// <summary>Cancel a workflow, and start no rollback.</summary>
public sealed record KeepEffectsCommand(string Namespace, WorkflowId Id) : OperateCommand(Namespace, Id)
{
    internal override int OwnerLevel => LanguageLevel.OfFailures;
}

/// <summary>
/// It is done. Of a retry, rollback or waiver: the first <see cref="NamedMax"/> tasks by their paths, and how many there are.
/// </summary>
public sealed record Operated(AckLevel Acked, IReadOnlyList<string> Tasks, int Count) : Reply
{
    /// <summary>Most of <see cref="Tasks"/>.</summary>
    public const int NamedMax = 1_000;

    /// <summary>What the caller should know before relying on it; else empty.</summary>
    public string Warning { get; init; } = "";

    internal static WireForm<Operated> Form => new WireForm<Operated>(
        3,
        static (ref to, reply) =>
        {
            to.Write((byte)reply.Acked);
            to.WriteTexts(reply.Tasks);
            to.Write(reply.Count);
        },
        static (ref from) => new((AckLevel)from.ReadByte(), from.ReadTexts(), from.ReadIndex()))
        .Then(
            LanguageLevel.SkipsFields,
            static reply => reply.Warning.Length > 0,
            static (ref to, reply) => to.Write(reply.Warning),
            static (ref from, reply) => reply with { Warning = from.ReadText() });
}
