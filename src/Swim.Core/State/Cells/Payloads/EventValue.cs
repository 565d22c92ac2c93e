using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The payload of an event cell, which stores a signal that was sent to a workflow. <paramref name="Payload"/> is JSON, and
/// <paramref name="By"/> is the sender.
/// </summary>
internal sealed record EventValue(string Name, string Id, byte[] Payload, string By)
{
    /// <summary>The maximum number of signals that one workflow can store.</summary>
    public const int CountMax = 100_000;

    private const int Fields = 4;
    private const int FieldsWithTime = 5;
    private const int FieldsWithOptions = 8;
    private const int FieldsWithSender = 9;

    /// <summary>The wall-clock time at which the signal arrived, or 0 if that is the time of the cell's timestamp.</summary>
    public long AtUnixMs { get; init; }

    /// <inheritdoc cref="SignalCommand.DeadlineMs"/>
    public long DeadlineMs { get; init; }

    /// <inheritdoc cref="SignalCommand.HasCustomId"/>
    public bool HasCustomId { get; init; }

    /// <inheritdoc cref="SignalCommand.Headers"/>
    public ReadOnlyMemory<byte> Headers { get; init; }

    /// <inheritdoc cref="SignalCommand.Sender"/>
    public WorkflowId Sender { get; init; }

    private bool HasOptions => DeadlineMs != 0 || HasCustomId || !Headers.IsEmpty || Sender != default;

    // The timestamp is part of the key, because a duplicate that is written later would otherwise overwrite the original.
    public Subkey KeyAt(HlcTimestamp timestamp) => new(StableHash.Of(Name), StableHash.Of(Id), timestamp.Value);

    public static EventValue Read(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        CellPayloads.Expect(fields >= Fields);
        var signal = new EventValue(
            reader.ReadText(), reader.ReadText(), reader.ReadBinary(SignalCommand.PayloadBytesMax), reader.ReadText());
        if (fields > Fields) signal = signal with { AtUnixMs = reader.ReadInt64() };
        return fields < FieldsWithOptions ? signal : signal with
        {
            DeadlineMs = reader.ReadCount(),
            HasCustomId = reader.ReadBoolean(),
            Headers = reader.ReadBinary(SubmissionOptions.HeaderJsonBytesMax),
            Sender = fields < FieldsWithSender ? default : reader.ReadId(),
        };
    }

    /// <summary>Returns the deadline of a cell's request, or 0, without copying its payload.</summary>
    public static long DeadlineOf(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        if (reader.ReadArrayHeader() < FieldsWithOptions) return 0;
        for (var field = 0; field < FieldsWithTime; field++) reader.Skip();
        return reader.ReadInt64();
    }

    /// <summary>Returns when a cell's signal arrived, without copying its payload.</summary>
    public static long ArrivalTimeOf(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        if (reader.ReadArrayHeader() == Fields) return cell.Timestamp.PhysicalMs;
        for (var field = 0; field < Fields; field++) reader.Skip();
        return reader.ReadInt64();
    }

    /// <summary>Returns the payload for a copy of the cell. The copy gets a new timestamp, but keeps the signal's arrival time.</summary>
    public static byte[] CopyOf(Cell cell) => (CellPayloads.Read(cell, Read) with { AtUnixMs = ArrivalTimeOf(cell) }).Encode();

    /// <summary>
    /// Returns the signal as it must be stored with this timestamp. The arrival time can be omitted only if no later field follows it.
    /// </summary>
    public EventValue ArrivedAt(long atMs, HlcTimestamp timestamp) =>
        this with { AtUnixMs = atMs == timestamp.PhysicalMs && !HasOptions ? 0 : atMs };

    public byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(
            Sender != default ? FieldsWithSender : HasOptions ? FieldsWithOptions : AtUnixMs == 0 ? Fields : FieldsWithTime);
        writer.Write(Name);
        writer.Write(Id);
        writer.Write(Payload);
        writer.Write(By);
        if (AtUnixMs != 0 || HasOptions) writer.Write(AtUnixMs);
        if (!HasOptions) return;
        writer.Write(DeadlineMs);
        writer.Write(HasCustomId);
        writer.Write(Headers.Span);
        if (Sender != default) writer.WriteId(Sender);
    });
}
