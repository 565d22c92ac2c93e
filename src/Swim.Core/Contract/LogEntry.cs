using System.Text;
using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Contract;

/// <summary>Something that an attempt logged or printed; may have several lines.</summary>
/// <param name="UnixMs">When it reached the executor, by that node's clock.</param>
/// <param name="Level">Such as <c>info</c> or <c>stderr</c>; at most <see cref="LevelBytesMax"/>.</param>
/// <param name="Text">At most <see cref="TextBytesMax"/>.</param>
public sealed record LogEntry(long UnixMs, string Level, string Text)
{
    /// <summary>Bytes of a text.</summary>
    public const int TextBytesMax = 8 * 1024;

    /// <summary>Bytes of a level.</summary>
    public const int LevelBytesMax = 16;

    /// <summary>So much of the end of an attempt's log is kept.</summary>
    public const int OfAttemptBytes = 64 * 1024;

    private const int FrameBytes = 14;

    /// <summary>How much it takes when it is stored.</summary>
    internal int Bytes => FrameBytes + Encoding.UTF8.GetByteCount(Level) + Encoding.UTF8.GetByteCount(Text);

    internal static void Write(ref MessagePackWriter writer, LogEntry entry)
    {
        writer.WriteArrayHeader(3);
        writer.Write(entry.UnixMs);
        writer.Write(entry.Level);
        writer.Write(entry.Text);
    }

    internal static LogEntry Read(ref MessagePackReader reader) => reader.ReadFields(3, static (ref from) =>
        new LogEntry(from.ReadInt64(), from.ReadText(LevelBytesMax), from.ReadText(TextBytesMax)));
}

/// <summary>Show the log of an attempt.</summary>
/// <param name="Namespace">Must be the one the workflow was submitted to.</param>
/// <param name="Id">Which workflow.</param>
/// <param name="Task">The task's name.</param>
/// <param name="Attempt">From 1, within the task's generation; 0 for the latest.</param>
/// <param name="From">The number of the first entry to show, from 0.</param>
public sealed record LogsCommand(string Namespace, WorkflowId Id, string Task, int Attempt, long From) : WorkflowCommand(Namespace, Id)
{
    internal override bool IsRead => true;

    internal override int OwnerLevel => WorkerTool.Level;

    internal static WireForm<LogsCommand> Form => CommandForm.Of<LogsCommand>(
        3,
        static (ref to, logs) =>
        {
            to.Write(logs.Task);
            to.Write(logs.Attempt);
            to.Write(logs.From);
        },
        static (ref from, space, id) => new(space, id, from.ReadText(), from.ReadIndex(), from.ReadCount(long.MaxValue)));
}

/// <summary>The log of an attempt.</summary>
/// <param name="Task">Its task, with the whole output. Of the attempts without a result it has only this one.</param>
/// <param name="Attempt">Which attempt; 0 where none has begun.</param>
/// <param name="Entries">In their order.</param>
/// <param name="Next">The number of the entry that follows them; 0 where none was ever stored.</param>
public sealed record LogsShown(TaskView Task, int Attempt, IReadOnlyList<LogEntry> Entries, long Next) : Reply;
