using MessagePack;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Kernel;

/// <summary>
/// Encodes and decodes all messages between nodes, as <c>[type, fields…]</c> in MessagePack. Unknown trailing fields are skipped, so that
/// newer versions can add some. Decoding never throws: any other input that isn't a message of this version is rejected, and the caller
/// counts it.
/// </summary>
internal static class PeerCodec
{
    /// <summary>
    /// The maximum size of a message, 24 MiB, which leaves space for the largest submission. Pushes and repair keep their messages below 1
    /// MiB.
    /// </summary>
    public const int FrameBytesMax = 24 << 20;

    private static readonly WireTable<MessageType, PeerMessage> Messages = new();

    static PeerCodec()
    {
        PushCodec.AddTo(Messages);
        DispatchCodec.AddTo(Messages);
        ForwardCodec.AddTo(Messages);
        SchedulingCodec.AddTo(Messages);
        AttemptCodec.AddTo(Messages);
        MajorityCodec.AddTo(Messages);
        RepairCodec.AddTo(Messages);
        ClockCodec.AddTo(Messages);
        Messages.Add(MessageType.UsageReport, UsageReport.Form);
        Messages.Add(MessageType.BucketsLacked, BucketsLacked.Form);
        Messages.Add(MessageType.ListUnderWay, ListUnderWay.Form);
        Messages.Add(MessageType.WritesAsk, WritesAsk.Form);
        Messages.Add(MessageType.WritesTell, WritesTell.Form);
        Messages.Add(MessageType.TermAsks, TermAsks.Form);
        Messages.Add(MessageType.TermVotes, TermVotes.Form);
        Messages.Add(MessageType.CheckRequests, CheckRequests.Form);
        Messages.Add(MessageType.CheckAnswers, CheckAnswers.Form);
        Messages.Add(MessageType.ContinuationsRequest, ContinuationsRequest.Form);
        Messages.Add(MessageType.ContinuationsResponse, ContinuationsResponse.Form);
        Messages.Add(MessageType.AbandonedHandler, AbandonedHandler.Form);
        Messages.Add(MessageType.PeerBatch, new WireForm<PeerBatch>(1, WriteBatch, ReadBatch));
    }

    /// <summary>Encodes a message.</summary>
    public static byte[] Encode(PeerMessage message) => CellPayloads.Write((ref writer) => Messages.Write(ref writer, message));

    /// <summary>Decodes what <see cref="Encode"/> wrote. Returns false for any other input.</summary>
    public static bool TryDecode(ReadOnlyMemory<byte> bytes, out PeerMessage? message)
    {
        message = null;
        if (bytes.Length > FrameBytesMax) return false;
        try
        {
            var reader = new MessagePackReader(bytes);
            var read = Messages.Read(ref reader);
            if (!reader.End) return false;
            message = read;
            return true;
        }
        catch (Exception e) when (Malformed.IsParseError(e))
        {
            return false;
        }
    }

    private static void WriteBatch(ref MessagePackWriter writer, PeerBatch batch) =>
        writer.WriteList(batch.Messages, (ref to, part) => Messages.Write(ref to, part));

    private static PeerBatch ReadBatch(ref MessagePackReader reader)
    {
        var parts = reader.ReadList(static (ref from) => Messages.Read(ref from, MayBeBatched), PeerBatch.CountMax);
        Malformed.ThrowUnless(parts.Count > 1, "a batch has several parts");
        return new PeerBatch(parts);
    }

    private static bool MayBeBatched(MessageType type) => type is MessageType.PushAck or MessageType.RepairAsk or MessageType.RepairCells;
}
