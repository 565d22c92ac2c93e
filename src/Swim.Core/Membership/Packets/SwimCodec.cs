using System.Buffers;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Encodes and decodes membership packets. A packet is the header, followed by the MessagePack array <c>[kind, from, seq, target,
/// fingerprint, ring, [record, …]]</c>. An ack can have the sender's coordinate as an eighth field. Packets are encrypted if the host has
/// provided an <c>IPacketSeal</c>. An instance reuses its buffer, so it must be used by one thread only.
/// </summary>
internal sealed class SwimCodec(ulong clusterId, IPacketSeal? encryption = null, PacketVersions? versions = null)
{
    /// <summary>The maximum size of a packet, including any encryption overhead.</summary>
    public const int PacketBytesMax = PacketHeader.PacketBytesMax;

    /// <summary>The space that a coordinate takes in a packet.</summary>
    public const int CoordinateFieldBytes = 2 + Coordinate.EncodedBytes;

    private const int Fields = 7;

    // The array header, the kind, four 64-bit numbers, the ring hash and the header of the record list, each at its largest encoded size.
    private const int FixedBytesMax = 1 + 1 + 4 * 9 + 5 + 3;
    // This leaves space for a future coordinate format. This node would drop such a coordinate, but still accept the ack.
    private const int CoordinateBytesMax = 64;

    private readonly ArrayBufferWriter<byte> _buffer = new(PacketBytesMax);
    private readonly PacketVersions _versions = versions ?? PacketVersions.Spoken;
    private readonly int _plainBytesMax = PacketBytesMax - (encryption?.OverheadBytes ?? 0);

    /// <summary>
    /// The space for member records in one packet, after the header, the largest possible fixed fields and the encryption overhead.
    /// </summary>
    public int RecordBytesMax => _plainBytesMax - PacketHeader.Length - FixedBytesMax;

    public byte[] Encode(in SwimMessage message, List<byte[]> records, byte version = PacketVersions.First)
    {
        _buffer.ResetWrittenCount();
        PacketHeader.Write(_buffer.GetSpan(PacketHeader.Length), version, clusterId);
        _buffer.Advance(PacketHeader.Length);
        var writer = new MessagePackWriter(_buffer);
        writer.WriteArrayHeader(message.Coordinate.IsEmpty ? Fields : Fields + 1);
        writer.Write((byte)message.Kind);
        writer.Write(message.From.Value);
        writer.Write(message.Seq);
        writer.Write(message.Target.Value);
        writer.Write(message.Fingerprint);
        writer.Write(message.Ring);
        writer.WriteArrayHeader(records.Count);
        foreach (var record in records) writer.WriteRaw(record);
        if (!message.Coordinate.IsEmpty) writer.Write(message.Coordinate.Span);
        writer.Flush();
        Invariant.Holds(_buffer.WrittenCount <= _plainBytesMax, "a packet is never longer than its bound");
        return encryption is null ? _buffer.WrittenSpan.ToArray() : encryption.Seal(_buffer.WrittenSpan);
    }

    /// <summary>
    /// Decodes a whole packet before any of it is used. Returns null on success, and <paramref name="records"/> then refers to the packet's
    /// buffer.
    /// </summary>
    public RejectReason? Decode(ReadOnlyMemory<byte> packet, out SwimMessage message, List<RecordView> records)
    {
        message = default;
        records.Clear();
        if (PacketHeader.Validate(packet.Span, _versions, clusterId, PacketBytesMax, encryption is not null) is { } reason) return reason;
        ReadOnlyMemory<byte> body;
        if (encryption is null) body = packet[PacketHeader.Length..];
        else if (encryption.Open(packet.Span, out body) is { } decryptionError) return decryptionError;
        return Read(body, out message, records);
    }

    private static RejectReason? Read(ReadOnlyMemory<byte> body, out SwimMessage message, List<RecordView> records)
    {
        message = default;
        try
        {
            var reader = new MessagePackReader(body);
            message = ReadFixedFields(ref reader, out var hasCoordinate);
            ReadRecords(ref reader, records, int.MaxValue);
            if (hasCoordinate) message = message with { Coordinate = ReadCoordinate(ref reader) };
            return reader.End ? null : RejectReason.Malformed;
        }
        catch (Exception exception) when (Malformed.IsParseError(exception))
        {
            return RejectReason.Malformed;
        }
    }

    /// <summary>Reads a list of records. Memory use depends on the records that are actually present, not on the declared count.</summary>
    public static void ReadRecords(ref MessagePackReader reader, List<RecordView> records, int countMax)
    {
        var count = reader.ReadArrayHeader();
        Malformed.ThrowUnless(count <= countMax, "a list of records is not longer than the table");
        for (; count > 0; count--) records.Add(RecordCodec.Read(ref reader));
    }

    private static ReadOnlyMemory<byte> ReadCoordinate(ref MessagePackReader reader)
    {
        var bytes = reader.ReadBytes();
        Malformed.ThrowUnless(bytes is { Length: > 0 and <= CoordinateBytesMax }, "a coordinate is short");
        return bytes.Value.First;
    }

    private static SwimMessage ReadFixedFields(ref MessagePackReader reader, out bool hasCoordinate)
    {
        var fields = reader.ReadArrayHeader();
        Malformed.ThrowUnless(fields is Fields or Fields + 1, "a packet has seven fields, or eight with a coordinate");
        hasCoordinate = fields > Fields;
        var kind = (SwimMessageKind)reader.ReadByte();
        Malformed.ThrowUnless(kind <= SwimMessageKind.Recusal, "a packet is of a known kind");
        var message = new SwimMessage(
            kind, new NodeId(reader.ReadUInt64()), reader.ReadUInt64(), new NodeId(reader.ReadUInt64()), reader.ReadUInt64())
        { Ring = reader.ReadUInt32() };
        Malformed.ThrowUnless(message.From != NodeId.None, "a packet names its sender");
        return message;
    }
}
