using System.Text;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>A message that an attempt logged or printed. It can have several lines.</summary>
/// <param name="UnixMs">The time at which the message reached the executor, by that node's clock.</param>
/// <param name="Level">The log level or stream, such as <c>info</c> or <c>stderr</c>, in at most <see cref="LevelBytesMax"/> bytes.</param>
/// <param name="Text">The message, in at most <see cref="TextBytesMax"/> bytes.</param>
internal sealed record LogEntry(long UnixMs, string Level, string Text)
{
    /// <summary>The size limit for <c>Text</c>, in bytes.</summary>
    public const int TextBytesMax = 8 * 1024;

    /// <summary>The size limit for <c>Level</c>, in bytes.</summary>
    public const int LevelBytesMax = 16;

    /// <summary>The number of bytes that are kept from the end of an attempt's log.</summary>
    public const int OfAttemptBytes = 64 * 1024;

    private const int OverheadBytes = 14;

    /// <summary>The entry's size when it is stored.</summary>
    internal int Bytes => OverheadBytes + Encoding.UTF8.GetByteCount(Level) + Encoding.UTF8.GetByteCount(Text);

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

/// <summary>Reads the log of an attempt. The reply is <c>LogsShown</c>.</summary>
/// <param name="Namespace">The namespace to which the workflow was submitted.</param>
/// <param name="Id">The workflow's ID.</param>
/// <param name="Task">The task's name.</param>
/// <param name="Attempt">The attempt number within the task's generation, starting at 1, or 0 for the latest attempt.</param>
/// <param name="From">The zero-based number of the first entry to return.</param>
internal sealed record LogsCommand(string Namespace, WorkflowId Id, string Task, int Attempt, long From) : WorkflowCommand(Namespace, Id)
{
    internal override bool IsRead => true;

    internal static WireForm<LogsCommand> Form => CommandForm.Of<LogsCommand>(
        3,
        static (ref to, logs) =>
        {
            to.Write(logs.Task);
            to.Write(logs.Attempt);
            to.Write(logs.From);
        },
        static (ref from, ns, id) => new(ns, id, from.ReadText(), from.ReadIndex(), from.ReadCount(long.MaxValue)));
}

/// <summary>The reply to a <c>LogsCommand</c>: the log of one attempt.</summary>
/// <param name="Task">
/// The attempt's task, with its complete output. Its list of attempts without a result contains at most this attempt.
/// </param>
/// <param name="Attempt">The attempt number, or 0 if no attempt has started.</param>
/// <param name="Entries">The log entries, in order.</param>
/// <param name="Next">The number of the entry that follows these entries, or 0 if no entry was ever stored.</param>
internal sealed record LogsShown(TaskView Task, int Attempt, IReadOnlyList<LogEntry> Entries, long Next) : Reply;
