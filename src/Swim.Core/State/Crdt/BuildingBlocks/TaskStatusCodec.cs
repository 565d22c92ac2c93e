using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Serializes a <see cref="TaskStatus"/> as the MessagePack payload of a status cell. The timestamp and the node are stored in the cell,
/// not in the payload.
/// </summary>
/// <remarks>
/// The payload is <c>[generation, state, attempt, executor, executor epoch, result writer, result seq, error code, error message,
/// retryable, retry at, started at]</c>. Trailing default values after <c>attempt</c> are omitted, so equal statuses have equal bytes. The
/// reader ignores any further fields, which a later version may add.
/// </remarks>
internal static class TaskStatusCodec
{
    private const int RequiredFields = 3;

    /// <summary>Writes the canonical payload of <paramref name="status"/>.</summary>
    public static void Write(ref MessagePackWriter writer, TaskStatus status)
    {
        var fields = FieldCount(status.Detail);
        writer.WriteArrayHeader(fields);
        writer.Write(status.Generation);
        writer.Write((byte)status.State);
        writer.Write(status.Attempt);
        for (var field = RequiredFields; field < fields; field++) WriteField(ref writer, field, status.Detail);
    }

    /// <summary>
    /// Reads the form that <see cref="Write"/> writes. Throws <see cref="MessagePackSerializationException"/> for any other input.
    /// </summary>
    public static TaskStatus Read(ref MessagePackReader reader, HlcTimestamp stamp, NodeId node)
    {
        var fields = reader.ReadArrayHeader();
        if (fields < RequiredFields) throw new MessagePackSerializationException("A status must have 3 fields or more.");
        var generation = reader.ReadInt32();
        var state = ReadState(ref reader);
        var attempt = reader.ReadInt32();
        if (generation < 0 || attempt < 0) throw new MessagePackSerializationException("Generation and attempt must not be negative.");
        var detail = fields == RequiredFields ? TaskStatusDetail.Empty : ReadDetail(ref reader, fields);
        // The token is stored in the field of the result's writer. No write has sequence number 0, so that value identifies a token.
        if (detail.Result is { Writer: not 0 and var token, Seq: 0 }) detail = detail with { Token = token, Result = default };
        return new TaskStatus(generation, state, attempt, stamp, node, detail);
    }

    private static TaskState ReadState(ref MessagePackReader reader)
    {
        var state = (TaskState)reader.ReadByte();
        return state is >= TaskState.Pending and <= TaskState.Cancelled
            ? state
            : throw new MessagePackSerializationException("The status has a state that is never stored.");
    }

    private static int FieldCount(TaskStatusDetail detail) => detail switch
    {
        { StartedUnixMs: not 0 } => 12,
        { RetryAtUnixMs: not 0 } => 11,
        { Failure.Retryable: true } => 10,
        { Failure.Message.Length: > 0 } => 9,
        { Failure.Code.Length: > 0 } => 8,
        { Result.Seq: not 0 } => 7,
        { Result.Writer: not 0 } or { Token: not 0 } => 6,
        { ExecutorEpoch: not 0 } => 5,
        { Executor.Value: not 0 } => 4,
        _ => RequiredFields,
    };

    private static void WriteField(ref MessagePackWriter writer, int field, TaskStatusDetail detail)
    {
        switch (field)
        {
            case 3: writer.Write(detail.Executor.Value); break;
            case 4: writer.Write(detail.ExecutorEpoch); break;
            case 5: writer.Write(detail.Token != 0 ? detail.Token : detail.Result.Writer); break;
            case 6: writer.Write(detail.Result.Seq); break;
            case 7: writer.Write(detail.Failure.Code); break;
            case 8: writer.Write(detail.Failure.Message); break;
            case 9: writer.Write(detail.Failure.Retryable); break;
            case 10: writer.Write(detail.RetryAtUnixMs); break;
            default: writer.Write(detail.StartedUnixMs); break;
        }
    }

    private static TaskStatusDetail ReadDetail(ref MessagePackReader reader, int fields) => new(
        new NodeId(reader.ReadUInt64()),
        fields > 4 ? reader.ReadUInt64() : 0,
        new Dot(fields > 5 ? reader.ReadUInt64() : 0, fields > 6 ? reader.ReadUInt64() : 0),
        fields > 7 ? ReadFailure(ref reader, fields) : TaskFailure.None,
        fields > 10 ? reader.ReadInt64() : 0,
        fields > 11 ? reader.ReadInt64() : 0);

    private static TaskFailure ReadFailure(ref MessagePackReader reader, int fields) =>
        new(reader.ReadString() ?? "", fields > 8 ? reader.ReadString() ?? "" : "", fields > 9 && reader.ReadBoolean());
}
