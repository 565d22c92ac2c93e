using MessagePack;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning;

/// <summary>
/// The fields of the messages about workers, logs and checkpoints. Reading throws what <see cref="Malformed.Covers"/> names.
/// </summary>
internal static class WorkerCodec
{
    public static void Write(ref MessagePackWriter writer, Dispatch dispatch, WorkerTerms terms)
    {
        dispatch.Attempt.Write(ref writer);
        writer.Write(dispatch.PlannerEpoch);
        writer.Write(dispatch.ExecutorEpoch);
        writer.Write(dispatch.CreditsUsed);
        writer.Write(dispatch.Tool);
        writer.Write(dispatch.Arguments.Span);
        writer.Write(dispatch.Timeout.Ticks);
        writer.Write(dispatch.TaskName);
        writer.Write(dispatch.LeaseUntilUnixMs);
        writer.Write(terms.Group);
        writer.Write(terms.Capabilities);
        writer.Write(terms.Namespace);
        writer.Write(terms.Trace);
        writer.Write(terms.Checkpoint.Span);
    }

    public static Dispatch ReadDispatch(ref MessagePackReader reader) => new(
        AttemptId.Read(ref reader), reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadCount(), reader.ReadText(), reader.ReadBinary(),
        new TimeSpan(reader.ReadCount(WorkflowLimits.TimeoutMax.Ticks)))
    {
        TaskName = reader.ReadText(),
        LeaseUntilUnixMs = reader.ReadCount(),
        ForWorker = new WorkerTerms(reader.ReadCount(), reader.ReadText(), reader.ReadText(), reader.ReadText(), reader.ReadBinary()),
    };

    /// <summary>What follows attempt and outcome in an end that is not plain.</summary>
    public static void WriteRest(ref MessagePackWriter writer, AttemptEnded end)
    {
        writer.Write(end.IsFromWorker);
        writer.Write(end.HandlerAttempts);
        if (end.Notes is { } notes) Write(ref writer, notes);
        else writer.WriteNil();
    }

    public static AttemptEnded ReadRest(AttemptEnded end, ref MessagePackReader reader) => end with
    {
        IsFromWorker = reader.ReadBoolean(),
        HandlerAttempts = (int)reader.ReadCount(WorkflowLimits.AttemptsMax),
        Notes = reader.TryReadNil() ? null : ReadNotes(end.Attempt, ref reader),
    };

    /// <summary>Without their attempt.</summary>
    public static void Write(ref MessagePackWriter writer, AttemptNotes notes)
    {
        writer.WriteArrayHeader(5);
        writer.Write(notes.Source);
        writer.Write(notes.First);
        writer.WriteList(notes.Entries, LogEntry.Write);
        writer.Write(notes.Version);
        writer.Write(notes.Checkpoint.Span);
    }

    public static AttemptNotes ReadNotes(AttemptId attempt, ref MessagePackReader reader)
    {
        reader.ExpectFields(5);
        var (source, first, entries) = (reader.ReadUInt64(), reader.ReadCount(), reader.ReadList(LogEntry.Read));
        Malformed.Unless(entries.Sum(static entry => entry.Bytes) <= 2 * LogEntry.OfAttemptBytes, "notes have only the end of a log");
        return new AttemptNotes(attempt, source, first, entries, reader.ReadCount(), reader.ReadBinary(TaskCheckpoint.BytesMax));
    }

    public static void Write(ref MessagePackWriter writer, AttemptNotesAck ack)
    {
        ack.Attempt.Write(ref writer);
        writer.Write(ack.Source);
        writer.Write(ack.Next);
        writer.Write(ack.Version);
        writer.Write(ack.IsLogFull);
    }

    public static AttemptNotesAck ReadNotesAck(ref MessagePackReader reader) =>
        new(AttemptId.Read(ref reader), reader.ReadUInt64(), reader.ReadCount(), reader.ReadCount(), reader.ReadBoolean());

    public static void WriteHeld(ref MessagePackWriter writer, HeldAttempt held)
    {
        writer.WriteArrayHeader(2);
        held.Attempt.Write(ref writer);
        TaskProgress.Write(ref writer, held.Progress);
    }

    public static HeldAttempt ReadHeld(ref MessagePackReader reader)
    {
        reader.ExpectFields(2);
        return new HeldAttempt(AttemptId.Read(ref reader), TaskProgress.Read(ref reader));
    }

    public static void Write(ref MessagePackWriter writer, WorkerCatalog catalog)
    {
        writer.Write(catalog.Epoch);
        writer.Write(catalog.Version);
        writer.WriteList(catalog.Groups, WorkerGroup.Write);
    }
}
