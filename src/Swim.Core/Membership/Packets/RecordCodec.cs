using System.Buffers;
using System.Text;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// A member record within a received message. <c>Standing</c> is its epoch, incarnation and state. Its metadata stays encoded, because it
/// is needed only if the record is new. The view is valid only as long as the message's buffer is.
/// </summary>
internal readonly record struct RecordView(NodeId Id, Standing Standing, ReadOnlyMemory<byte> Meta)
{
    /// <summary>
    /// For a suspect, the nodes that have found it unresponsive, as far as the update lists them. They aren't part of the member's record,
    /// on which all nodes agree.
    /// </summary>
    public ReadOnlyMemory<NodeId> Reporters { get; init; }
}

/// <summary>
/// Encodes and decodes member records for membership packets, push-pull messages and the saved member list. A record's epoch counts the
/// member's starts, and its incarnation counts the record's versions within one epoch. Reporters are the nodes whose probes of a suspect
/// have failed.
/// </summary>
/// <remarks>
/// A record is the MessagePack array <c>[id, epoch, incarnation, state, metadata]</c>. An update about a suspect can have <c>[reporter,
/// …]</c> as a sixth field.
/// <para>The metadata is a byte string that contains <c>[name, host, grpcPort, httpPort, udpPort, zone, slots, capabilities, draining,
/// leaving, stateSince, tags, weight, versions, level, centreShare, ephemeral, holdsLevel, links, starting, gracefulStops, …]</c>. The
/// last fourteen may be missing, and a reader forwards further fields that it doesn't know. Wrapping the array in a byte string keeps
/// untrusted nesting off the reader's stack. In a gossiped update, empty metadata stands for what the reader already knows for that epoch
/// and incarnation.</para>
/// </remarks>
internal static class RecordCodec
{
    /// <summary>The maximum number of reporters in one update.</summary>
    public const int ReportersMax = 8;

    private const int RecordFields = 5;
    private const int MetaFieldsMin = 7;

    // Each of these constants is the number of metadata fields up to and including the named field.
    private const int FieldsThroughCapabilities = 8;
    private const int FieldsThroughDraining = 9;
    private const int FieldsThroughLeaving = 10;
    private const int FieldsThroughStateSince = 11;
    private const int FieldsThroughTags = 12;
    private const int FieldsThroughWeight = 13;
    private const int FieldsThroughVersions = 14;
    private const int FieldsThroughLevel = 15;
    private const int FieldsThroughCentreShare = 16;
    private const int FieldsThroughEphemeral = 17;
    private const int FieldsThroughHoldsLevel = 18;
    private const int FieldsThroughLinks = 19;
    private const int FieldsThroughStarting = 20;
    private const int MetaFields = 21;

    /// <summary>
    /// Encodes a record. Its metadata takes up the end of the result, from <paramref name="metaOffset"/> on.
    /// <see cref="MemberRecord.Bytes"/> caches the result.
    /// </summary>
    public static byte[] Encode(MemberRecord record, out int metaOffset)
    {
        var buffer = new ArrayBufferWriter<byte>(128);
        var writer = new MessagePackWriter(buffer);
        writer.WriteArrayHeader(RecordFields);
        writer.Write(record.Id.Value);
        writer.Write(record.Epoch);
        writer.Write(record.Incarnation);
        writer.Write((byte)record.State);
        var meta = EncodeMeta(record.Meta);
        writer.Write(meta);
        writer.Flush();
        metaOffset = buffer.WrittenCount - meta.Length;
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Encodes an update with the nodes that suspect the member. Without reporters, the result is the plain record.</summary>
    public static byte[] Encode(MemberRecord record, ReadOnlySpan<NodeId> reporters) =>
        reporters.IsEmpty ? record.Bytes : Encode(record, reporters, record.MetaBytes);

    /// <summary>
    /// Encodes an update without the metadata, which is most of its size. The receiver must already know the member's epoch and
    /// incarnation.
    /// </summary>
    public static byte[] EncodeShort(MemberRecord record, ReadOnlySpan<NodeId> reporters) => Encode(record, reporters, []);

    private static byte[] Encode(MemberRecord record, ReadOnlySpan<NodeId> reporters, ReadOnlySpan<byte> meta)
    {
        var buffer = new ArrayBufferWriter<byte>(128);
        var writer = new MessagePackWriter(buffer);
        writer.WriteArrayHeader(reporters.IsEmpty ? RecordFields : RecordFields + 1);
        writer.Write(record.Id.Value);
        writer.Write(record.Epoch);
        writer.Write(record.Incarnation);
        writer.Write((byte)record.State);
        writer.Write(meta);
        if (!reporters.IsEmpty) writer.WriteArrayHeader(reporters.Length);
        foreach (var reporter in reporters) writer.Write(reporter.Value);
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    public static byte[] EncodeMeta(MemberMeta meta)
    {
        var buffer = new ArrayBufferWriter<byte>(96);
        var writer = new MessagePackWriter(buffer);
        var fields = CountFields(meta);
        writer.WriteArrayHeader(fields + meta.Unknown.Count);
        writer.Write(meta.Name);
        writer.Write(meta.Host);
        writer.Write(meta.GrpcPort);
        writer.Write(meta.HttpPort);
        writer.Write(meta.UdpPort);
        writer.Write(meta.Zone);
        writer.Write(meta.Slots);
        writer.Write(meta.Capabilities);
        if (fields >= FieldsThroughDraining) writer.Write(meta.IsDraining);
        if (fields >= FieldsThroughLeaving) writer.Write(meta.IsLeaving);
        if (fields >= FieldsThroughStateSince) writer.Write(meta.StateSince);
        if (fields >= FieldsThroughTags) writer.Write(meta.Tags);
        if (fields >= FieldsThroughWeight) writer.Write(meta.Weight);
        if (fields >= FieldsThroughVersions) writer.Write((ushort)((meta.Versions.Oldest << 8) | meta.Versions.Newest));
        if (fields >= FieldsThroughLevel) writer.Write(meta.Level);
        if (fields >= FieldsThroughCentreShare) writer.Write(meta.CentreShare);
        if (fields >= FieldsThroughEphemeral) writer.Write(meta.IsEphemeral);
        if (fields >= FieldsThroughHoldsLevel) writer.Write(meta.HoldsLevel);
        if (fields >= FieldsThroughLinks) meta.Links.Write(ref writer);
        if (fields >= FieldsThroughStarting) writer.Write(meta.IsStarting);
        if (fields >= MetaFields) writer.Write(meta.GracefulStops);
        if (meta.Unknown.Count > 0) writer.WriteRaw(Convert.FromBase64String(meta.Unknown.Base64));
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    // Trailing fields with default values are left out, so a node that uses no newer feature has the same encoding as in earlier releases.
    // `PacketVersions.Unsaid` is the default for a node that announces no versions. `CentreShare` is the percentage of buckets that the
    // node asks to plan as an optional central scheduler.
    private static int CountFields(MemberMeta meta) =>
        meta.GracefulStops != 0 || meta.Unknown.Count > 0 ? MetaFields
        : meta.IsStarting ? FieldsThroughStarting
        : meta.Links != LinkReport.None ? FieldsThroughLinks
        : meta.HoldsLevel ? FieldsThroughHoldsLevel
        : meta.IsEphemeral ? FieldsThroughEphemeral
        : meta.CentreShare > 0 ? FieldsThroughCentreShare
        : meta.Level > 0 ? FieldsThroughLevel
        : meta.Versions != PacketVersions.Unsaid ? FieldsThroughVersions
        : meta.Weight != 1 ? FieldsThroughWeight
        : meta.Tags.Length > 0 ? FieldsThroughTags
        : meta.StateSince > 0 ? FieldsThroughStateSince
        : meta.IsLeaving ? FieldsThroughLeaving
        : meta.IsDraining ? FieldsThroughDraining
        : FieldsThroughCapabilities;

    /// <summary>
    /// Reads one record without decoding its metadata. Invalid input throws an exception that <see cref="Malformed.IsParseError"/>
    /// recognizes.
    /// </summary>
    public static RecordView Read(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        Malformed.ThrowUnless(fields is RecordFields or RecordFields + 1, "a record has five fields or six");
        var id = new NodeId(reader.ReadUInt64());
        var standing = new Standing(reader.ReadUInt64(), reader.ReadUInt64(), (MemberState)reader.ReadByte());
        var meta = reader.ReadBytes();
        Malformed.ThrowUnless(id != NodeId.None && standing.State <= MemberState.Left, "a record names a member and a state");
        Malformed.ThrowUnless(meta is { IsSingleSegment: true, Length: <= MemberMeta.BytesMax }, "metadata is a short byte string");
        return new RecordView(id, standing, meta!.Value.First) { Reporters = fields > RecordFields ? ReadReporters(ref reader) : default };
    }

    private static NodeId[] ReadReporters(ref MessagePackReader reader)
    {
        var count = reader.ReadArrayHeader();
        Malformed.ThrowUnless(count <= ReportersMax, "an update names a few reporters");
        var reporters = new NodeId[count];
        for (var i = 0; i < count; i++) reporters[i] = new NodeId(reader.ReadUInt64());
        return reporters;
    }

    /// <summary>Decodes metadata. Returns false if it is malformed or invalid.</summary>
    public static bool TryDecodeMeta(ReadOnlyMemory<byte> bytes, out MemberMeta meta)
    {
        meta = null!;
        try
        {
            var reader = new MessagePackReader(bytes);
            meta = ReadMeta(ref reader);
            return reader.End && !meta.Validate().Any();
        }
        catch (Exception exception) when (Malformed.IsParseError(exception))
        {
            return false;
        }
    }

    private static MemberMeta ReadMeta(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        Malformed.ThrowUnless(fields >= MetaFieldsMin, "metadata has seven fields or more");
        var meta = new MemberMeta(
            ReadString(ref reader), ReadString(ref reader), reader.ReadInt32(), reader.ReadInt32(), reader.ReadInt32(),
            ReadString(ref reader), reader.ReadInt32());
        if (fields >= FieldsThroughCapabilities) meta = meta with { Capabilities = ReadString(ref reader) };
        if (fields >= FieldsThroughDraining) meta = meta with { IsDraining = reader.ReadBoolean() };
        if (fields >= FieldsThroughLeaving) meta = meta with { IsLeaving = reader.ReadBoolean() };
        if (fields >= FieldsThroughStateSince) meta = meta with { StateSince = reader.ReadUInt64() };
        if (fields >= FieldsThroughTags) meta = meta with { Tags = ReadString(ref reader, MemberMeta.BytesMax) };
        if (fields >= FieldsThroughWeight) meta = meta with { Weight = reader.ReadInt32() };
        if (fields >= FieldsThroughVersions) meta = meta with { Versions = ReadVersions(ref reader) };
        if (fields >= FieldsThroughLevel) meta = meta with { Level = reader.ReadInt32() };
        if (fields >= FieldsThroughCentreShare) meta = meta with { CentreShare = reader.ReadInt32() };
        if (fields >= FieldsThroughEphemeral) meta = meta with { IsEphemeral = reader.ReadBoolean() };
        if (fields >= FieldsThroughHoldsLevel) meta = meta with { HoldsLevel = reader.ReadBoolean() };
        if (fields >= FieldsThroughLinks) meta = meta with { Links = LinkReport.Read(ref reader) };
        if (fields >= FieldsThroughStarting) meta = meta with { IsStarting = reader.ReadBoolean() };
        if (fields >= MetaFields) meta = meta with { GracefulStops = reader.ReadByte() };
        return fields > MetaFields ? meta with { Unknown = ReadUnknownFields(ref reader, fields - MetaFields) } : meta;
    }

    private static UnknownFields ReadUnknownFields(ref MessagePackReader reader, int count)
    {
        var start = reader.Position;
        for (var field = 0; field < count; field++) Malformed.Skip(ref reader);
        return new UnknownFields(count, Convert.ToBase64String(reader.Sequence.Slice(start, reader.Position).ToArray()));
    }

    private static PacketVersions ReadVersions(ref MessagePackReader reader)
    {
        var versions = reader.ReadUInt16();
        return new PacketVersions((byte)(versions >> 8), (byte)versions);
    }

    private static string ReadString(ref MessagePackReader reader, int bytesMax = MemberMeta.StringBytesMax)
    {
        var bytes = reader.ReadStringSequence();
        Malformed.ThrowUnless(bytes?.Length <= bytesMax, "a string of metadata is short");
        return Encoding.UTF8.GetString(bytes!.Value);
    }
}
