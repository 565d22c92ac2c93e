using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>Encodes the view of a task, and a page of its log, for replies between nodes.</summary>
internal static class TaskViewCodec
{
    private static readonly WireForm<AttemptView> AttemptForm = new(
        7,
        static (ref to, attempt) =>
        {
            to.Write(attempt.Generation);
            to.Write(attempt.Attempt);
            to.Write(attempt.Executor.Value);
            to.Write(attempt.Failure.Code);
            to.Write(attempt.Failure.Message);
            to.Write(attempt.EndedUnixMs);
            to.Write(attempt.Written.Encode());
        },
        static (ref from) => new(
            from.ReadInt32(), from.ReadInt32(), from.ReadNode(), new TaskFailure(from.ReadText(), from.ReadText(), false), from.ReadInt64(),
            OutputTail.Decode(from.ReadBinary()) ?? throw new MessagePackSerializationException("The end of an output is malformed.")));

    private static readonly WireForm<TaskView> Form = new WireForm<TaskView>(15, WriteFields, ReadFields)
        .Then(
            static task => task.Attempts.Count > 0,
            static (ref to, task) => AttemptForm.WriteList(ref to, task.Attempts),
            static (ref from, task) => task with { Attempts = from.ReadList(AttemptForm.Read) })
        .Then(
            static task => task.Progress is not null,
            static (ref to, task) => TaskProgress.Write(ref to, task.Progress),
            static (ref from, task) => task with { Progress = TaskProgress.Read(ref from) })
        .Then(
            static task => task.Child is not null,
            static (ref to, task) => to.WriteId(task.Child ?? default),
            static (ref from, task) => task with { Child = from.ReadId().OrNull() })
        .Then(
            static task => task.DroppedAttempts > 0,
            static (ref to, task) => to.Write(task.DroppedAttempts),
            static (ref from, task) => task with { DroppedAttempts = from.ReadIndex() });

    public static WireForm<LogsShown> Logs => new(
        4,
        static (ref to, logs) =>
        {
            Write(ref to, logs.Task);
            to.Write(logs.Attempt);
            to.WriteList(logs.Entries, LogEntry.Write);
            to.Write(logs.Next);
        },
        static (ref from) => new(Read(ref from), from.ReadInt32(), from.ReadList(LogEntry.Read), from.ReadInt64()));

    public static void Write(ref MessagePackWriter writer, TaskView task) => Form.Write(ref writer, task);

    public static TaskView Read(ref MessagePackReader reader) => Form.Read(ref reader);

    /// <summary>
    /// Writes a task as input for a view's fingerprint. Nodes of different releases compare fingerprints, so clear any new field here.
    /// </summary>
    public static void WriteForFingerprint(ref MessagePackWriter writer, TaskView task) =>
        Write(ref writer, task is { Attempts.Count: 0, DroppedAttempts: 0 } ? task : task with { Attempts = [], DroppedAttempts = 0 });

    private static void WriteFields(ref MessagePackWriter writer, TaskView task)
    {
        // A failure without a code is written without its message, so that equal views have equal bytes.
        var failure = task.Failure is { Code.Length: > 0 } ? task.Failure : null;
        writer.Write(task.Id);
        writer.Write(task.Tool);
        writer.WriteTexts(task.DependsOn);
        writer.Write((byte)task.State);
        writer.Write(task.Attempt);
        writer.Write(task.Executor.Value);
        writer.Write(task.Output.Span);
        writer.Write(task.OutputBytes);
        writer.Write(failure?.Code);
        writer.Write(failure?.Message);
        writer.Write(task.Failure?.Retryable ?? false);
        writer.Write(task.StartedUnixMs);
        writer.Write(task.FinishedUnixMs);
        writer.Write(task.Generation);
        writer.WriteTexts(task.StaleInputs);
    }

    private static TaskView ReadFields(ref MessagePackReader reader) => new(
        reader.ReadText(), reader.ReadText(), reader.ReadTexts(), (TaskState)reader.ReadByte(), reader.ReadInt32(), reader.ReadNode(),
        reader.ReadBinary(), reader.ReadInt32(), ReadFailure(ref reader), reader.ReadInt64(), reader.ReadInt64())
    {
        Generation = reader.ReadInt32(),
        StaleInputs = reader.ReadTexts(),
    };

    private static TaskFailure? ReadFailure(ref MessagePackReader reader)
    {
        var (code, message, isRetryable) = (reader.ReadString(), reader.ReadString(), reader.ReadBoolean());
        return code is null && !isRetryable ? null : new TaskFailure(code ?? "", message ?? "", isRetryable);
    }
}
