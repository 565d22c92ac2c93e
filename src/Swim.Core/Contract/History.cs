using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Contract;

/// <summary>
/// Reads a page of the history of a workflow and its children, starting after the timestamp <c>After</c>. If <c>Task</c> isn't empty, only
/// the entries of tasks with that name are returned. The reply is <c>HistoryShown</c>.
/// </summary>
internal sealed record HistoryCommand(string Namespace, WorkflowId Id, HlcTimestamp After, int Limit, string Task = "")
    : WorkflowCommand(Namespace, Id)
{
    /// <summary>The maximum page size.</summary>
    public const int LimitMax = 2_000;

    /// <summary>True to set <see cref="HistoryEntry.SignalName"/> and its payload.</summary>
    internal bool WithSignals { get; init; }

    internal override bool IsRead => true;

    internal static WireForm<HistoryCommand> Form => CommandForm.Of<HistoryCommand>(
        3,
        static (ref to, history) =>
        {
            to.Write(history.After.Value);
            to.Write(history.Limit);
            to.Write(history.Task);
        },
        static (ref from, ns, id) => new(ns, id, new(from.ReadUInt64()), (int)from.ReadCount(LimitMax), from.ReadText()))
        .Then(
            static history => history.WithSignals,
            static (ref to, history) => to.Write(history.WithSignals),
            static (ref from, history) => history with { WithSignals = from.ReadBoolean() });
}

/// <summary>
/// The reply to a <c>HistoryCommand</c>: a page of entries in timestamp order. Entries with the same timestamp are never split across
/// pages, even if that exceeds the limit.
/// </summary>
internal sealed record HistoryShown(IReadOnlyList<HistoryEntry> Entries, bool HasMore) : Reply
{
    /// <summary>True if the owner has applied <see cref="HistoryCommand.WithSignals"/>.</summary>
    internal bool WithSignals { get; init; }

    internal static WireForm<HistoryShown> Form => new WireForm<HistoryShown>(
        2,
        static (ref to, reply) =>
        {
            HistoryEntry.Form.WriteList(ref to, reply.Entries);
            to.Write(reply.HasMore);
        },
        static (ref from) => new(from.ReadList(HistoryEntry.Form.Read), from.ReadBoolean()))
        .Then(
            static reply => reply.WithSignals,
            static (ref to, reply) => to.Write(reply.WithSignals),
            static (ref from, reply) => reply with { WithSignals = from.ReadBoolean() });
}

/// <summary>One event in the history of a workflow, with a description for people.</summary>
internal sealed record HistoryEntry(HlcTimestamp Timestamp, HistoryKind Kind, string Text)
{
    internal static readonly WireForm<HistoryEntry> Form = new WireForm<HistoryEntry>(
        8,
        static (ref to, entry) =>
        {
            to.Write(entry.Timestamp.Value);
            to.Write((byte)entry.Kind);
            to.Write(entry.Text);
            to.Write(entry.Task);
            to.Write(entry.Generation);
            to.Write(entry.Attempt);
            to.Write(entry.Executor.Value);
            to.Write(entry.By);
        },
        static (ref from) => new(new HlcTimestamp(from.ReadUInt64()), (HistoryKind)from.ReadByte(), from.ReadText())
        {
            Task = from.ReadText(),
            Generation = from.ReadInt32(),
            Attempt = from.ReadInt32(),
            Executor = from.ReadNode(),
            By = from.ReadText(),
        })
        .Then(
            static entry => entry.SignalName.Length > 0,
            static (ref to, entry) => to.Write(entry.SignalName),
            static (ref from, entry) => entry with { SignalName = from.ReadText() })
        .Then(
            static entry => !entry.SignalJson.IsEmpty,
            static (ref to, entry) => to.Write(entry.SignalJson.Span),
            static (ref from, entry) => entry with { SignalJson = from.ReadBinary(SignalCommand.PayloadBytesMax) });

    /// <summary>
    /// The task's path through the child workflows, separated by slashes. It is empty if the entry is about the workflow itself.
    /// </summary>
    public string Task { get; init; } = "";

    /// <summary>The number of times that the task had been reopened.</summary>
    public int Generation { get; init; }

    /// <summary>The attempt number, starting at 1, or 0 if the entry isn't about an attempt.</summary>
    public int Attempt { get; init; }

    /// <summary>The node that ran the attempt, or <c>NodeId.None</c>.</summary>
    public NodeId Executor { get; init; }

    /// <summary>The name in the token of the caller who caused the event. It is empty if unknown.</summary>
    public string By { get; init; } = "";

    /// <summary>The name of a signal that the workflow's own method hasn't received yet, if the command asked for signals.</summary>
    internal string SignalName { get; init; } = "";

    /// <summary>The whole payload of that signal, which <see cref="Text"/> may have truncated.</summary>
    internal ReadOnlyMemory<byte> SignalJson { get; init; }
}

/// <summary>The kind of event that a <see cref="HistoryEntry"/> describes.</summary>
internal enum HistoryKind : byte
{
    /// <summary>The workflow was stored.</summary>
    Submitted = 1,

    /// <summary>A decision was recorded, such as which results a task received, or which failure it followed.</summary>
    Decided = 2,

    /// <summary>An attempt was assigned to an executor, or a control task (one that waits or runs a child workflow) started.</summary>
    Started = 3,

    /// <summary>An attempt succeeded.</summary>
    Succeeded = 4,

    /// <summary>An attempt or a task failed.</summary>
    Failed = 5,

    /// <summary>An attempt was lost or stopped.</summary>
    Lost = 6,

    /// <summary>A task was cancelled.</summary>
    Cancelled = 7,

    /// <summary>A task was skipped because its condition was false.</summary>
    Skipped = 8,

    /// <summary>An event arrived.</summary>
    Event = 9,

    /// <summary>A workflow was cancelled, timed out, or was no longer needed.</summary>
    Stopped = 10,

    /// <summary>A caller requested a manual retry.</summary>
    Retried = 11,

    /// <summary>A manual retry reopened a task.</summary>
    Reopened = 12,

    /// <summary>A caller paused the workflow.</summary>
    Paused = 13,

    /// <summary>A caller resumed the workflow.</summary>
    Resumed = 14,

    /// <summary>The workflow finished.</summary>
    Ended = 15,

    /// <summary>A rollback started, or a caller requested one.</summary>
    RolledBack = 16,

    /// <summary>An operator recorded that an effect was resolved manually, and needs no compensation.</summary>
    Waived = 17,

    /// <summary>A caller moved a delay or a retry to another time.</summary>
    Rescheduled = 18,

    /// <summary>A handler postponed its work, which isn't a failure.</summary>
    Snoozed = 19,

    /// <summary>The records of a task's older attempts were dropped to save memory.</summary>
    Dropped = 20,
}
