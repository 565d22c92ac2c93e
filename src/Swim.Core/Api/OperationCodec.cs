using MessagePack;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>The fields of the commands and replies that operate runs. Reading throws what <see cref="Malformed.Covers"/> names.</summary>
internal static class OperationCodec
{
    public const byte FactsType = 11;

    private const byte Retry = 1, Pause = 2, Resume = 3, Delete = 4;

    /// <summary>Seven fields.</summary>
    public static void Write(ref MessagePackWriter writer, OperateCommand command)
    {
        var retry = command as RetryCommand ?? new RetryCommand("", default);
        writer.Write(command switch { RetryCommand => Retry, PauseCommand pause => pause.IsPaused ? Pause : Resume, _ => Delete });
        writer.Write(retry.Task);
        writer.Write(retry.WithDependents);
        writer.Write(retry.NewKey);
        writer.Write(retry.IsDryRun);
        writer.Write(command.RequestId);
        writer.Write(command.Reason);
    }

    public static OperateCommand ReadOperation(ref MessagePackReader reader, string @namespace, WorkflowId id)
    {
        var (kind, retry) = (reader.ReadByte(), new RetryCommand(@namespace, id, reader.ReadText()));
        retry = retry with { WithDependents = reader.ReadBoolean(), NewKey = reader.ReadBoolean(), IsDryRun = reader.ReadBoolean() };
        Malformed.Unless(kind is >= Retry and <= Delete, "the operation is known");
        OperateCommand command = kind == Retry ? retry : kind == Delete
            ? new DeleteCommand(@namespace, id)
            : new PauseCommand(@namespace, id, kind == Pause);
        return command with { RequestId = reader.ReadText(), Reason = reader.ReadText(OperateCommand.ReasonBytesMax) };
    }

    /// <summary>Three fields.</summary>
    public static void Write(ref MessagePackWriter writer, HistoryCommand command)
    {
        writer.Write(command.After.Value);
        writer.Write(command.Limit);
        writer.Write(command.Task);
    }

    public static HistoryCommand ReadHistory(ref MessagePackReader reader, string @namespace, WorkflowId id) =>
        new(@namespace, id, new HlcTimestamp(reader.ReadUInt64()), (int)reader.ReadCount(HistoryCommand.LimitMax), reader.ReadText());

    public static void Write(ref MessagePackWriter writer, Operated reply)
    {
        writer.Write((byte)reply.Acked);
        writer.WriteTexts(reply.Tasks);
        writer.Write(reply.Count);
    }

    public static void Write(ref MessagePackWriter writer, HistoryShown reply)
    {
        writer.WriteList(reply.Entries, WriteEntry);
        writer.Write(reply.HasMore);
    }

    public static HistoryEntry ReadEntry(ref MessagePackReader reader)
    {
        reader.ExpectFields(8);
        return new HistoryEntry(new HlcTimestamp(reader.ReadUInt64()), (HistoryKind)reader.ReadByte(), reader.ReadText())
        {
            Task = reader.ReadText(),
            Generation = reader.ReadInt32(),
            Attempt = reader.ReadInt32(),
            Executor = new NodeId(reader.ReadUInt64()),
            By = reader.ReadText(),
        };
    }

    /// <summary>An envelope: the view inside keeps its bytes.</summary>
    public static void WriteWithFacts(ref MessagePackWriter writer, Shown shown, bool withAttempts)
    {
        writer.WriteArrayHeader(3);
        writer.Write(FactsType);
        shown.View.Facts!.Write(ref writer);
        ReplyCodec.Write(ref writer, shown with { View = shown.View with { Facts = null } }, withAttempts);
    }

    public static Shown ReadWithFacts(ref MessagePackReader reader)
    {
        var facts = RunFacts.Read(ref reader);
        reader.ExpectOtherThan(FactsType);
        reader.ExpectOtherThan(PrincipalCodec.Type);
        var shown = ReplyCodec.Read(ref reader) as Shown ?? throw new MessagePackSerializationException("Only a view has facts.");
        return shown with { View = shown.View with { Facts = facts } };
    }

    private static void WriteEntry(ref MessagePackWriter writer, HistoryEntry entry)
    {
        writer.WriteArrayHeader(8);
        writer.Write(entry.Timestamp.Value);
        writer.Write((byte)entry.Kind);
        writer.Write(entry.Text);
        writer.Write(entry.Task);
        writer.Write(entry.Generation);
        writer.Write(entry.Attempt);
        writer.Write(entry.Executor.Value);
        writer.Write(entry.By);
    }
}
