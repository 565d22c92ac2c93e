using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Defines the wire format of the messages that spread new writes, and of memory reports. See <c>ReplicationAcks</c> for the push protocol.
/// </summary>
internal static class PushCodec
{
    public static void AddTo(WireTable<MessageType, PeerMessage> table)
    {
        table.Add(MessageType.PushCells, new WireForm<PushCells>(
            1,
            static (ref to, push) => to.WriteList(push.Frames, DeltaFrameCodec.Write),
            static (ref from) => new(from.ReadList(DeltaFrameCodec.Read))));

        // `BeyondGap` is a range of later writes that the sender has too, while it is still copying the writes in between.
        table.Add(MessageType.PushAck, new WireForm<PushAck>(
            3,
            static (ref to, ack) =>
            {
                to.Write(ack.Bucket);
                to.Write(ack.Writer);
                to.Write(ack.SeenUpTo);
            },
            static (ref from) => new(Buckets.Read(ref from), from.ReadUInt64(), from.ReadUInt64()))
            .Then(
                static ack => ack.BeyondGap != default,
                static (ref to, ack) => WriteRange(ref to, ack.BeyondGap),
                static (ref from, ack) => ack with { BeyondGap = ReadRange(ref from) }));

        // `IsMakingRoom` says that new work must wait briefly, until finished workflows have been archived.
        table.Add(MessageType.MemoryReport, new WireForm<MemoryReport>(
            2,
            static (ref to, report) =>
            {
                to.Write(report.Bytes);
                to.Write(report.HeldBytes);
            },
            static (ref from) => new(from.ReadCount(MemoryShares.Unbounded), from.ReadCount(MemoryShares.Unbounded)))
            .Then(
                static report => report.IsDiskShort,
                static (ref to, report) => to.Write(report.IsDiskShort),
                static (ref from, report) => report with { IsDiskShort = from.ReadBoolean() })
            .Then(
                static report => report.IsMakingRoom,
                static (ref to, report) => to.Write(report.IsMakingRoom),
                static (ref from, report) => report with { IsMakingRoom = from.ReadBoolean() })
            .Then(
                static report => report.CanArchive,
                static (ref to, report) => to.Write(report.CanArchive),
                static (ref from, report) => report with { CanArchive = from.ReadBoolean() })
            .Then(
                static report => report.AwaitsCheckpoint,
                static (ref to, report) => to.Write(report.AwaitsCheckpoint),
                static (ref from, report) => report with { AwaitsCheckpoint = from.ReadBoolean() }));

        table.Add(MessageType.RoomRequest, RoomRequest.Form);
        table.Add(MessageType.RoomResponse, RoomResponse.Form);

        table.Add(MessageType.GossipCells, new WireForm<GossipCells>(
            1,
            static (ref to, gossip) => to.WritePairs(gossip.Rumours, WriteRumor),
            static (ref from) => new(from.ReadPairs(static (ref inner) => new Rumour(inner.ReadNode(), DeltaFrameCodec.Read(ref inner))))));
    }

    private static void WriteRange(ref MessagePackWriter writer, WriteRange range)
    {
        writer.WriteArrayHeader(2);
        writer.Write(range.First);
        writer.Write(range.Last);
    }

    private static WriteRange ReadRange(ref MessagePackReader reader)
    {
        reader.ExpectFields(2);
        var range = new WriteRange(reader.ReadUInt64(), reader.ReadUInt64());
        Malformed.ThrowUnless(range.First > 0 && range.First <= range.Last, "a range has a write");
        return range;
    }

    private static void WriteRumor(ref MessagePackWriter writer, Rumour rumor)
    {
        writer.Write(rumor.Origin.Value);
        DeltaFrameCodec.Write(ref writer, rumor.Frame);
    }
}
