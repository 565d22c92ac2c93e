using System.Buffers;
using MessagePack;
using Swim.Core.Api.Schedules;
using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>Bytes of a forwarded command: <c>[type, namespace, place, content, fields…]</c>. Reading throws <see cref="MessagePackSerializationException"/>.</summary>
internal static class CommandCodec
{
    public static void Write(ref MessagePackWriter writer, Command command)
    {
        switch (command)
        {
            case { By: { } by }:
                Head(ref writer, PrincipalCodec.Type, 2, "", default);
                PrincipalCodec.Write(ref writer, by, command);
                break;
            case RevokeTokenCommand c:
                Head(ref writer, 17, 1, "", SystemCells.Id);
                writer.Write(c.Token);
                break;
            case SubmitCommand c: WriteSubmit(ref writer, c); break;
            case GetCommand c:
                Head(ref writer, c.TakesChanges ? (byte)9 : (byte)2, c.Page is null ? 3 : 4, c.Namespace, c.Id);
                writer.Write(c.Wait.Ticks);
                writer.Write(c.Known);
                writer.Write(c.Task);
                if (c.Page is { } page) writer.WritePair(page);
                break;
            case CancelCommand c:
                Head(ref writer, 3, 0, c.Namespace, c.Id);
                break;
            case SignalCommand c: WriteSignal(ref writer, c); break;
            case OperateCommand c: Head(ref writer, 11, 7, c.Namespace, c.Id); OperationCodec.Write(ref writer, c); break;
            case HistoryCommand c: Head(ref writer, 12, 3, c.Namespace, c.Id); OperationCodec.Write(ref writer, c); break;
            case ScheduleCommand c:
                Head(ref writer, 13, ScheduleCodec.FieldsOf(c), c.Namespace, default);
                ScheduleCodec.Write(ref writer, c);
                break;
            case NamespacesCommand c: Head(ref writer, 14, 1, "", default); writer.WriteOptional(c.Set, (ref to, set) => set.Write(ref to)); break;
            case AdmitCommand c: Head(ref writer, 15, 1, c.Namespace, c.Id); writer.Write(c.Tasks); break;
            case ExplainCommand c:
                Head(ref writer, 6, 1, c.Namespace, c.Id);
                writer.Write(c.Task);
                break;
            case ListCommand c: WriteList(ref writer, c); break;
            case RemoveMemberCommand c:
                Head(ref writer, 5, 2, "", SystemCells.Id);
                writer.Write(c.Node.Value);
                writer.Write(c.Force);
                break;
            case RaiseLevelCommand c:
                Head(ref writer, 7, 1, "", SystemCells.Id);
                writer.Write(c.Level);
                break;
            case LogsCommand c:
                Head(ref writer, 8, 3, c.Namespace, c.Id);
                writer.Write(c.Task);
                writer.Write(c.Attempt);
                writer.Write(c.From);
                break;
            default:
                Invariant.Holds(false, "every command has bytes");
                break;
        }
    }

    public static Command Read(ref MessagePackReader reader)
    {
        var length = reader.ReadArrayHeader();
        var type = reader.ReadByte();
        var @namespace = reader.ReadString() ?? "";
        var id = new WorkflowId(reader.ReadUInt64(), reader.ReadUInt64());
        return (type, length) switch
        {
            (1, 8) => Submit(ref reader, @namespace, id),
            (1, 9) => Submit(ref reader, @namespace, id) with { Plan = Bytes(ref reader) },
            (1, 10) =>
                Submit(ref reader, @namespace, id) with { Plan = Bytes(ref reader), Trace = reader.ReadText(SubmitCommand.TraceBytesMax) },
            (1, 11) => Submit(ref reader, @namespace, id) with
            {
                Plan = Bytes(ref reader),
                Trace = reader.ReadText(SubmitCommand.TraceBytesMax),
                Zone = RunZone.Read(ref reader),
            },
            (8, 7) =>
                new LogsCommand(@namespace, id, reader.ReadText(), (int)reader.ReadCount(int.MaxValue), reader.ReadCount(long.MaxValue)),
            (7, 5) => new RaiseLevelCommand(Level(ref reader)),
            (2 or 9, 7) => new GetCommand(@namespace, id, Wait(ref reader), reader.ReadUInt64())
            {
                Task = reader.ReadString() ?? "",
                TakesChanges = type == 9,
            },
            (2, 8) => new GetCommand(@namespace, id, Wait(ref reader), reader.ReadUInt64()) { Task = reader.ReadText(), Page = reader.ReadPair() },
            (10, 7) => new SignalCommand(@namespace, id, reader.ReadText(1_024), reader.ReadText(1_024), Payload(ref reader)),
            (3, 4) => new CancelCommand(@namespace, id),
            (6, 5) => new ExplainCommand(@namespace, id, reader.ReadString() ?? ""),
            (PrincipalCodec.Type, 6) => PrincipalCodec.ReadCommand(ref reader),
            (17, 5) => new RevokeTokenCommand(reader.ReadUInt64()),
            (5, 6) => new RemoveMemberCommand(new NodeId(reader.ReadUInt64()), reader.ReadBoolean()),
            (11, 11) => OperationCodec.ReadOperation(ref reader, @namespace, id),
            (12, 7) => OperationCodec.ReadHistory(ref reader, @namespace, id),
            (13, 11) => ScheduleCodec.ReadCommand(ref reader, @namespace),
            (13, 12) => ScheduleCodec.ReadCommand(ref reader, @namespace) with { CountsForOverlap = reader.ReadBoolean() },
            (14, 5) => new NamespacesCommand(reader.ReadOptional(NamespaceLimits.Read)),
            (15, 5) => new AdmitCommand(@namespace, id, reader.ReadIndex()),
            (4, 12) => List(ref reader, @namespace, id) with { Search = RunSearch.Read(ref reader) },
            (4, 11) => List(ref reader, @namespace, id),
            _ => throw new MessagePackSerializationException("This version does not know the command."),
        };
    }

    // It ends with the last field that has a value, so that it is read by as many versions as possible.
    private static void WriteSubmit(ref MessagePackWriter writer, SubmitCommand submit)
    {
        var fields = submit.Zone is not null ? 7 : submit.Trace.Length > 0 ? 6 : submit.Plan.IsEmpty ? 4 : 5;
        Head(ref writer, 1, fields, submit.Namespace, submit.Id);
        writer.Write(submit.Key);
        writer.Write(submit.Definition.Span);
        writer.Write(submit.Input.Span);
        writer.Write((byte)submit.Ack);
        if (fields > 4) writer.Write(submit.Plan.Span);
        if (fields > 5) writer.Write(submit.Trace);
        submit.Zone?.Write(ref writer);
    }

    private static SubmitCommand Submit(ref MessagePackReader reader, string @namespace, WorkflowId id) =>
        new(id, @namespace, reader.ReadString() ?? "", Bytes(ref reader), Bytes(ref reader), Ack(ref reader));

    private static int Level(ref MessagePackReader reader) =>
        reader.ReadInt32() is > 0 and var level ? level : throw new MessagePackSerializationException("No language level.");

    private static void WriteList(ref MessagePackWriter writer, ListCommand list)
    {
        Head(ref writer, 4, list.Search is null ? 7 : 8, list.Namespace, list.After.Id);
        writer.Write(list.After.Created.Value);
        writer.Write(list.Limit);
        writer.Write(list.States);
        writer.Write(list.NamePrefix);
        writer.Write(list.IdPrefix);
        writer.Write(list.Buckets.Bytes);
        writer.Write(list.MergedSinceUnixMs);
        list.Search?.Write(ref writer);
    }

    private static void WriteSignal(ref MessagePackWriter writer, SignalCommand signal)
    {
        Head(ref writer, 10, 3, signal.Namespace, signal.Id);
        writer.Write(signal.Name);
        writer.Write(signal.EventId);
        writer.Write(signal.Payload.Span);
    }

    private static byte[] Payload(ref MessagePackReader reader) => reader.ReadBinary(SignalCommand.PayloadBytesMax);

    private static void Head(ref MessagePackWriter writer, byte type, int more, string @namespace, WorkflowId id)
    {
        writer.WriteArrayHeader(4 + more);
        writer.Write(type);
        writer.Write(@namespace);
        writer.Write(id.Place);
        writer.Write(id.Content);
    }

    private static ListCommand List(ref MessagePackReader reader, string @namespace, WorkflowId after)
    {
        var place = new ListPlace(new HlcTimestamp(reader.ReadUInt64()), after);
        var limit = reader.ReadInt32();
        if (limit is < 1 or > ListCommand.LimitMax) throw new MessagePackSerializationException("A limit is out of range.");
        return new ListCommand(@namespace, place, limit, reader.ReadUInt16(), reader.ReadString() ?? "", reader.ReadString() ?? "", Buckets(ref reader))
        {
            MergedSinceUnixMs = Since(ref reader, limit),
        };
    }

    private static long Since(ref MessagePackReader reader, int limit)
    {
        var since = reader.ReadInt64();
        return since < 0 || limit <= ListCommand.MergedLimitMax ? since : throw new MessagePackSerializationException("A limit is out of range.");
    }

    internal static BucketSet Buckets(ref MessagePackReader reader) =>
        BucketSet.TryRead(Bytes(ref reader), out var set) ? set : throw new MessagePackSerializationException("A set of buckets is malformed.");

    private static byte[] Bytes(ref MessagePackReader reader) =>
        reader.ReadBytes()?.ToArray() ?? throw new MessagePackSerializationException("Bytes are missing.");

    private static AckLevel Ack(ref MessagePackReader reader)
    {
        var ack = (AckLevel)reader.ReadByte();
        return ack <= AckLevel.All
            ? ack
            : throw new MessagePackSerializationException("This version does not know the acknowledgement level.");
    }

    private static TimeSpan Wait(ref MessagePackReader reader)
    {
        var ticks = reader.ReadInt64();
        return ticks is >= 0 and <= TimeSpan.TicksPerHour ? new TimeSpan(ticks) : throw new MessagePackSerializationException("A wait is out of range.");
    }
}
