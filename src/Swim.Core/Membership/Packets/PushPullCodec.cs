using System.Buffers;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// The fixed fields of a push-pull request or response, with which two nodes synchronize their member tables (see <c>PushPullExchange</c>).
/// </summary>
/// <param name="From">The sender's ID.</param>
/// <param name="Instance">
/// A random value for each process. It distinguishes a node's own message, which a seed name can route back to it, from that of another
/// process with the same ID.
/// </param>
/// <param name="Round">
/// 1 asks the receiver to compare the tables, and to return its records if they differ. 2 delivers the records that the receiver was
/// missing.
/// </param>
/// <param name="Fingerprint">The fingerprint of the sender's table, after it has merged any records that it received.</param>
internal readonly record struct PushPullHead(NodeId From, ulong Instance, byte Round, ulong Fingerprint)
{
    /// <summary>The value of <c>Instance</c> in a response to another member while the sender isn't ready to serve.</summary>
    public const ulong NotReady = 0;

    /// <summary>
    /// In a request of round 1, the sums of the sender's groups (<see cref="TableGroups"/>), or empty to request all records. In the
    /// response, a bitmap of the groups that it covers, or empty for all groups.
    /// </summary>
    public ReadOnlyMemory<byte> Groups { get; init; }
}

/// <summary>
/// Encodes and decodes push-pull messages. Each consists of the packet header, followed by the MessagePack array <c>[from, instance, round,
/// fingerprint, [own record, record, …], groups]</c>.
/// </summary>
internal sealed class PushPullCodec(ulong clusterId, int membersMax, PacketVersions? versions = null)
{
    /// <summary>The maximum size of a message, which is gRPC's default limit.</summary>
    public const int BodyBytesMax = 4 * 1024 * 1024;

    private const int Fields = 6;

    private readonly PacketVersions _versions = versions ?? PacketVersions.Spoken;

    public byte[] Encode(
        in PushPullHead head, MemberRecord own, IReadOnlyCollection<MemberRecord> others, byte version = PacketVersions.First) =>
        Encode(head, own.Bytes, others, version);

    /// <summary>Encodes a request from which the receiver learns nothing. See <see cref="LevelProbe"/>.</summary>
    public byte[] EncodeAnonymous(NodeId from)
    {
        var own = new MemberRecord(from, 1, 0, MemberState.Alive, new MemberMeta("", "", 0, 0, 0, "", 0));
        var head = new PushPullHead(from, Instance: 1, Round: 2, Fingerprint: 0);
        return Encode(head, RecordCodec.EncodeShort(own, []), [], _versions.Oldest);
    }

    private byte[] Encode(in PushPullHead head, byte[] own, IReadOnlyCollection<MemberRecord> others, byte version)
    {
        var buffer = new ArrayBufferWriter<byte>(256);
        PacketHeader.Write(buffer.GetSpan(PacketHeader.Length), version, clusterId);
        buffer.Advance(PacketHeader.Length);
        var writer = new MessagePackWriter(buffer);
        writer.WriteArrayHeader(Fields);
        writer.Write(head.From.Value);
        writer.Write(head.Instance);
        writer.Write(head.Round);
        writer.Write(head.Fingerprint);
        writer.WriteArrayHeader(1 + others.Count);
        writer.WriteRaw(own);
        foreach (var record in others) writer.WriteRaw(record.Bytes);
        writer.Write(head.Groups.Span);
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>
    /// Decodes a whole message before any of it is used. Returns null on success, and <paramref name="records"/> then refers to the
    /// message's buffer.
    /// </summary>
    public RejectReason? Decode(ReadOnlyMemory<byte> body, out PushPullHead head, List<RecordView> records)
    {
        head = default;
        records.Clear();
        if (PacketHeader.Validate(body.Span, _versions, clusterId, BodyBytesMax) is { } reason) return reason;
        try
        {
            var reader = new MessagePackReader(body[PacketHeader.Length..]);
            head = ReadHead(ref reader);
            SwimCodec.ReadRecords(ref reader, records, membersMax + 1);
            head = head with { Groups = ReadGroups(ref reader) };
            var isValid = reader.End && records.Count > 0 && records[0].Id == head.From;
            return isValid ? null : RejectReason.Malformed;
        }
        catch (Exception exception) when (Malformed.IsParseError(exception))
        {
            return RejectReason.Malformed;
        }
    }

    private static PushPullHead ReadHead(ref MessagePackReader reader)
    {
        Malformed.ThrowUnless(reader.ReadArrayHeader() == Fields, "a push-pull has six fields");
        var head = new PushPullHead(new NodeId(reader.ReadUInt64()), reader.ReadUInt64(), reader.ReadByte(), reader.ReadUInt64());
        Malformed.ThrowUnless(head.Round is 1 or 2, "a push-pull has two rounds");
        return head;
    }

    private static ReadOnlyMemory<byte> ReadGroups(ref MessagePackReader reader)
    {
        var groups = reader.ReadBytes();
        Malformed.ThrowUnless(
            groups is { IsSingleSegment: true, Length: <= TableGroups.CountMax * TableGroups.SumBytes }, "groups are a byte string");
        return groups!.Value.First;
    }
}
