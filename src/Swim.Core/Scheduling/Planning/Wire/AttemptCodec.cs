using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>Serializes the messages about running and finished attempts, and about the workers that run them.</summary>
internal static class AttemptCodec
{
    private static readonly WireForm<AttemptOutcome> OutcomeForm = new WireForm<AttemptOutcome>(
        7,
        static (ref to, outcome) =>
        {
            to.Write((byte)outcome.Kind);
            to.Write(outcome.Output.Span);
            to.Write(outcome.Failure.Code);
            to.Write(outcome.Failure.Message);
            to.Write(outcome.Failure.Retryable);
            to.Write(outcome.StartedUnixMs);
            to.Write(outcome.FinishedUnixMs);
        },
        static (ref from) => new(
            from.ReadOneOf(AttemptOutcomeKind.Succeeded, AttemptOutcomeKind.Stopped), from.ReadBinary(),
            new TaskFailure(from.ReadText(), from.ReadText(), from.ReadBoolean()), from.ReadInt64(), from.ReadInt64()))
        .Then(
            static outcome => RetryAfterMs(outcome) > 0,
            static (ref to, outcome) => to.Write(RetryAfterMs(outcome)),
            static (ref from, outcome) => outcome with { Failure = outcome.Failure with { RetryAfter = ReadRetryAfter(ref from) } })
        .Then(
            static outcome => outcome.Failure.IsSnooze,
            static (ref to, outcome) => to.Write(outcome.Failure.IsSnooze),
            static (ref from, outcome) => outcome with { Failure = outcome.Failure with { IsSnooze = from.ReadBoolean() } });

    // This form omits the attempt ID, which the enclosing message writes first.
    private static readonly WireForm<AttemptNotes> NotesForm = new(
        5,
        static (ref to, notes) =>
        {
            to.Write(notes.Source);
            to.Write(notes.First);
            to.WriteList(notes.Entries, LogEntry.Write);
            to.Write(notes.Version);
            to.Write(notes.Checkpoint.Span);
        },
        static (ref from) => new(
            default, from.ReadUInt64(), from.ReadCount(), ReadEntries(ref from), from.ReadCount(),
            from.ReadBinary(TaskCheckpoint.BytesMax)));

    private static readonly WireForm<HeldAttempt> HeldForm = new(
        2,
        static (ref to, held) =>
        {
            held.Attempt.Write(ref to);
            TaskProgress.Write(ref to, held.Progress);
        },
        static (ref from) => new(AttemptId.Read(ref from), TaskProgress.Read(ref from)));

    public static void AddTo(WireTable<MessageType, PeerMessage> table)
    {
        table.Add(MessageType.AttemptEnded, WithOptionalFields(new(2, WriteEnd, ReadEnd)).OnlyIf(static end => end.IsPlain));

        table.Add(MessageType.AttemptEndedWithNotes, WithOptionalFields(new(
            5,
            static (ref to, end) =>
            {
                WriteEnd(ref to, end);
                to.Write(end.IsFromWorker);
                to.Write(end.HandlerAttempts);
                NotesForm.Write(ref to, end.Notes);
            },
            ReadEndWithNotes)));

        table.Add(MessageType.AttemptEndedAck, new WireForm<AttemptEndedAck>(
            1,
            static (ref to, message) => message.Attempt.Write(ref to),
            static (ref from) => new(AttemptId.Read(ref from)))
            .Then(
                static ack => ack.AwaitsHandler,
                static (ref to, ack) => to.Write(ack.AwaitsHandler),
                static (ref from, ack) => ack with { AwaitsHandler = from.ReadBoolean() })
            .Then(
                static ack => ack.HasMoved,
                static (ref to, ack) => to.Write(ack.HasMoved),
                static (ref from, ack) => ack with { HasMoved = from.ReadBoolean() }));

        table.Add(MessageType.StopAttempt, new WireForm<StopAttempt>(
            1,
            static (ref to, message) => message.Attempt.Write(ref to),
            static (ref from) => new(AttemptId.Read(ref from)))
            .Then(
                static message => message.ExecutorEpoch != 0,
                static (ref to, message) => to.Write(message.ExecutorEpoch),
                static (ref from, message) => message with { ExecutorEpoch = from.ReadUInt64() }));

        table.Add(MessageType.AttemptHandedBack, new WireForm<AttemptHandedBack>(
            1,
            static (ref to, message) => message.Attempt.Write(ref to),
            static (ref from) => new(AttemptId.Read(ref from))));

        table.Add(MessageType.AttemptHasKey, new WireForm<AttemptHasKey>(
            1,
            static (ref to, message) => message.Attempt.Write(ref to),
            static (ref from) => new(AttemptId.Read(ref from)))
            .Then(
                static message => message.AcceptsLateSuccess,
                static (ref to, message) => to.Write(message.AcceptsLateSuccess),
                static (ref from, message) => message with { AcceptsLateSuccess = from.ReadBoolean() }));

        table.Add(MessageType.AttemptsRunning, new WireForm<AttemptsRunning>(
            2,
            static (ref to, running) =>
            {
                to.Write(running.ExecutorEpoch);
                WriteAttempts(ref to, running.Attempts);
            },
            static (ref from) => new(from.ReadUInt64(), from.ReadList(AttemptId.Read))));

        table.Add(MessageType.AttemptsHeld, new WireForm<AttemptsHeld>(
            2,
            static (ref to, held) =>
            {
                to.Write(held.ExecutorEpoch);
                HeldForm.WriteList(ref to, held.Attempts);
            },
            static (ref from) => new(from.ReadUInt64(), from.ReadList(HeldForm.Read))));

        table.Add(MessageType.AttemptNotes, new WireForm<AttemptNotes>(
            2,
            static (ref to, notes) =>
            {
                notes.Attempt.Write(ref to);
                NotesForm.Write(ref to, notes);
            },
            static (ref from) => ReadNotes(AttemptId.Read(ref from), ref from)));

        table.Add(MessageType.AttemptNotesAck, new WireForm<AttemptNotesAck>(
            5,
            static (ref to, ack) =>
            {
                ack.Attempt.Write(ref to);
                to.Write(ack.Source);
                to.Write(ack.Next);
                to.Write(ack.Version);
                to.Write(ack.IsLogFull);
            },
            static (ref from) => new(AttemptId.Read(ref from), from.ReadUInt64(), from.ReadCount(), from.ReadCount(), from.ReadBoolean())));

        table.Add(MessageType.WorkerCatalog, new WireForm<WorkerCatalog>(
            3,
            static (ref to, catalog) =>
            {
                to.Write(catalog.Epoch);
                to.Write(catalog.Version);
                WorkerGroup.Form.WriteList(ref to, catalog.Groups);
            },
            static (ref from) => new(from.ReadUInt64(), from.ReadCount(), from.ReadList(WorkerGroup.Form.Read))));

        table.Add(MessageType.WorkerCatalogAck, new WireForm<WorkerCatalogAck>(
            3,
            static (ref to, ack) =>
            {
                to.Write(ack.Epoch);
                to.Write(ack.CatalogEpoch);
                to.Write(ack.Version);
            },
            static (ref from) => new(from.ReadUInt64(), from.ReadUInt64(), from.ReadCount())));
    }

    public static void WriteAttempts(ref MessagePackWriter writer, IReadOnlyList<AttemptId> attempts) =>
        writer.WriteList(attempts, static (ref to, attempt) => attempt.Write(ref to));

    private static void WriteEnd(ref MessagePackWriter writer, AttemptEnded end)
    {
        end.Attempt.Write(ref writer);
        OutcomeForm.Write(ref writer, end.Outcome);
    }

    private static AttemptEnded ReadEnd(ref MessagePackReader reader) => new(AttemptId.Read(ref reader), OutcomeForm.Read(ref reader));

    // Adds the optional fields that both message types for an outcome share.
    private static WireForm<AttemptEnded> WithOptionalFields(WireForm<AttemptEnded> form) => form.Then(
        static end => end.LostWorker.Length > 0,
        static (ref to, end) => to.Write(end.LostWorker),
        static (ref from, end) => end with { LostWorker = from.ReadText() })
        .Then(
            static end => end.IsLate,
            static (ref to, end) => to.Write(end.IsLate),
            static (ref from, end) => end with { IsLate = from.ReadBoolean() });

    private static AttemptEnded ReadEndWithNotes(ref MessagePackReader reader)
    {
        var end = ReadEnd(ref reader);
        return end with
        {
            IsFromWorker = reader.ReadBoolean(),
            HandlerAttempts = (int)reader.ReadCount(WorkflowLimits.AttemptsMax),
            Notes = reader.TryReadNil() ? null : ReadNotes(end.Attempt, ref reader),
        };
    }

    private static AttemptNotes ReadNotes(AttemptId attempt, ref MessagePackReader reader) =>
        NotesForm.Read(ref reader) with { Attempt = attempt };

    private static List<LogEntry> ReadEntries(ref MessagePackReader reader)
    {
        var entries = reader.ReadList(LogEntry.Read);
        Malformed.ThrowUnless(entries.Sum(static entry => entry.Bytes) <= 2 * LogEntry.OfAttemptBytes, "notes have only the end of a log");
        return entries;
    }

    private static long RetryAfterMs(AttemptOutcome outcome) => Math.Max(0, (long)outcome.Failure.RetryAfter.TotalMilliseconds);

    private static TimeSpan ReadRetryAfter(ref MessagePackReader reader) =>
        TimeSpan.FromMilliseconds(Math.Min(reader.ReadCount(long.MaxValue), (long)WorkflowLimits.RetryAfterMax.TotalMilliseconds));
}
