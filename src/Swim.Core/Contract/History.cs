using Swim.Core.Clocks;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Contract;

/// <summary>Show what happened to a workflow and its children after a stamp; to tasks of one name, unless that is empty.</summary>
public sealed record HistoryCommand(string Namespace, WorkflowId Id, HlcTimestamp After, int Limit, string Task = "")
    : WorkflowCommand(Namespace, Id)
{
    /// <summary>The longest page.</summary>
    public const int LimitMax = 2_000;

    internal override bool IsRead => true;

    internal override int OwnerLevel => TaskFlow.Level;

    internal static WireForm<HistoryCommand> Form => CommandForm.Of<HistoryCommand>(
        3,
        static (ref to, history) =>
        {
            to.Write(history.After.Value);
            to.Write(history.Limit);
            to.Write(history.Task);
        },
        static (ref from, space, id) => new(space, id, new(from.ReadUInt64()), (int)from.ReadCount(LimitMax), from.ReadText()));
}

/// <summary>A page, ascending by stamp. Entries with one stamp are on one page, even beyond the limit.</summary>
public sealed record HistoryShown(IReadOnlyList<HistoryEntry> Entries, bool HasMore) : Reply
{
    internal static WireForm<HistoryShown> Form => new(
        2,
        static (ref to, reply, level) =>
        {
            HistoryEntry.Form.WriteList(ref to, reply.Entries, level);
            to.Write(reply.HasMore);
        },
        static (ref from) => new(from.ReadList(HistoryEntry.Form.Read), from.ReadBoolean()));
}

/// <summary>One thing that happened.</summary>
public sealed record HistoryEntry(HlcTimestamp Timestamp, HistoryKind Kind, string Text)
{
    internal static readonly WireForm<HistoryEntry> Form = new(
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
        });

    /// <summary>The path of the task through the children, with slashes; empty for the workflow itself.</summary>
    public string Task { get; init; } = "";

    /// <summary>How often the task had been reopened.</summary>
    public int Generation { get; init; }

    /// <summary>From 1; 0 where it is about no attempt.</summary>
    public int Attempt { get; init; }

    /// <summary>The attempt's executor, or none.</summary>
    public NodeId Executor { get; init; }

    /// <summary>The name in the token of whoever did it; empty where that is not known.</summary>
    public string By { get; init; } = "";
}

/// <summary>What a <see cref="HistoryEntry"/> tells.</summary>
public enum HistoryKind : byte
{
    /// <summary>The workflow was stored.</summary>
    Submitted = 1,

    /// <summary>What a task was given, or which failure it followed.</summary>
    Decided = 2,

    /// <summary>An attempt was assigned, or a control task began.</summary>
    Started = 3,

    /// <summary>An attempt succeeded.</summary>
    Succeeded = 4,

    /// <summary>An attempt or a task failed.</summary>
    Failed = 5,

    /// <summary>An attempt was lost or stopped.</summary>
    Lost = 6,

    /// <summary>A task was cancelled.</summary>
    Cancelled = 7,

    /// <summary>A condition was false.</summary>
    Skipped = 8,

    /// <summary>An event arrived.</summary>
    Event = 9,

    /// <summary>A workflow was cancelled, timed out, or was not needed.</summary>
    Stopped = 10,

    /// <summary>Somebody asked for a retry.</summary>
    Retried = 11,

    /// <summary>A task was opened again by that.</summary>
    Reopened = 12,

    /// <summary>Somebody paused the workflow.</summary>
    Paused = 13,

    /// <summary>Somebody resumed it.</summary>
    Resumed = 14,

    /// <summary>The workflow ended.</summary>
    Ended = 15,

    /// <summary>A rollback has begun, or somebody asked for one.</summary>
    RolledBack = 16,

    /// <summary>Somebody settled an effect by hand.</summary>
    Waived = 17,

    /// <summary>Somebody moved a delay or a retry to another time.</summary>
    Rescheduled = 18,

    /// <summary>A handler put its work off, which is no failure.</summary>
    Snoozed = 19,
}
