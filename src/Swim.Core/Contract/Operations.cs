using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// The base type of the manual operations on a workflow, such as retry, pause and delete. The reply is <see cref="Operated"/>, and is sent
/// when the change is as durable as the workflow's submission requested.
/// </summary>
internal abstract record OperateCommand(string Namespace, WorkflowId Id) : WorkflowCommand(Namespace, Id)
{
    /// <summary>The size limit for <see cref="Reason"/>, in bytes.</summary>
    public const int ReasonBytesMax = 1_024;

    /// <summary>Identifies the request. Requests with the same ID are carried out only once.</summary>
    public string RequestId { get; init; } = "";

    /// <summary>The caller's note, which is shown in the workflow's history.</summary>
    public string Reason { get; init; } = "";

    internal override bool IsRead => false;
}

/// <summary>Runs the task in <paramref name="Task"/> again. If it is empty, all failed and cancelled tasks run again.</summary>
internal sealed record RetryCommand(string Namespace, WorkflowId Id, string Task = "") : OperateCommand(Namespace, Id)
{
    /// <summary>True to also run all tasks that depend on the task again.</summary>
    public bool WithDependents { get; init; }

    /// <summary>True to use a new idempotency key, so that the task's effect happens again.</summary>
    public bool NewKey { get; init; }

    /// <summary>True to only list the tasks that would run again.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>True if a filter selected the workflow. A bulk retry skips workflows that are outdated, such as replaced jobs.</summary>
    internal bool IsBulk { get; init; }
}

/// <summary>Pauses or resumes a workflow. While it is paused, no further task starts in the workflow or its children.</summary>
internal sealed record PauseCommand(string Namespace, WorkflowId Id, bool IsPaused) : OperateCommand(Namespace, Id);

/// <summary>Deletes a finished workflow and its children.</summary>
internal sealed record DeleteCommand(string Namespace, WorkflowId Id) : OperateCommand(Namespace, Id);

/// <summary>
/// Compensates all effects of a workflow, even if it has succeeded. If <paramref name="Task"/> names a loop element, only the effects of
/// that element are compensated.
/// </summary>
internal sealed record RollbackCommand(string Namespace, WorkflowId Id, string Task = "") : OperateCommand(Namespace, Id);

/// <summary>
/// Records that an operator has resolved effects manually, so that they need no compensation. <c>Task</c> is either the name of a task, or
/// the idempotency key of one effect.
/// </summary>
internal sealed record WaiveCommand(string Namespace, WorkflowId Id, string Task) : OperateCommand(Namespace, Id);

/// <summary>Cancels a workflow without starting a rollback.</summary>
internal sealed record KeepEffectsCommand(string Namespace, WorkflowId Id) : OperateCommand(Namespace, Id);

/// <summary>
/// The reply to a successful manual operation. <c>Acked</c> says how durable the change is. For a retry, rollback or waiver, <c>Tasks</c>
/// has the paths of the first <see cref="NamedMax"/> affected tasks, and <c>Count</c> is their total number.
/// </summary>
internal sealed record Operated(AckLevel Acked, IReadOnlyList<string> Tasks, int Count) : Reply
{
    /// <summary>The maximum number of entries in <see cref="Tasks"/>.</summary>
    public const int NamedMax = 1_000;

    /// <summary>A caveat that the caller should know before relying on the operation, or an empty string.</summary>
    public string Warning { get; init; } = "";

    /// <summary>The grant that a retry has added to a blocked run, for the audit trail, or an empty string.</summary>
    internal string Granted { get; init; } = "";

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
            static reply => reply.Warning.Length > 0,
            static (ref to, reply) => to.Write(reply.Warning),
            static (ref from, reply) => reply with { Warning = from.ReadText() })
        .Then(
            static reply => reply.Granted.Length > 0,
            static (ref to, reply) => to.Write(reply.Granted),
            static (ref from, reply) => reply with { Granted = from.ReadText() });
}
