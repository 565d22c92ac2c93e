using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication.Push;
using Swim.Core.Replication.Repair;

namespace Swim.Core.Replication;

/// <summary>
/// Combines the repair requests, repair responses and push acknowledgments that one turn sends to one peer. The receiver processes them in
/// order in a single turn, so it writes one log record for all of them and responds with one batch.
/// </summary>
/// <param name="Messages">From 2 to <see cref="CountMax"/> messages, for each of which <see cref="IsPart"/> is true.</param>
public sealed record PeerBatch(IReadOnlyList<PeerMessage> Messages) : PeerMessage
{
    /// <summary>The maximum number of messages in a batch.</summary>
    public const int CountMax = 512;

    /// <summary>
    /// The size at which a batch accepts no further message. It equals one page of repair, and the last message may exceed it.
    /// </summary>
    public const int BytesMax = DeltaFrame.CellsBytesMax;

    /// <summary>
    /// The maximum number of messages with cells in a batch. The receiver's log record must be able to name all their buckets.
    /// </summary>
    public const int CellsMax = TouchedBuckets.NamedMax;

    private const int DotBytes = 18;
    private const int HeadBytes = 64;

    internal override bool JoinsTurn => Messages.All(static message => message.JoinsTurn);

    /// <summary>
    /// Returns true if the message can be part of a batch. These are the messages that concern one bucket and are sent in large numbers.
    /// </summary>
    public static bool IsPart(PeerMessage message) => message is RepairAsk or RepairCells or PushAck;

    /// <summary>Returns the messages of a batch, or the message itself if it isn't a batch.</summary>
    public static IReadOnlyList<PeerMessage> PartsOf(PeerMessage message) => message is PeerBatch batch ? batch.Messages : [message];

    /// <summary>
    /// Returns the outputs with consecutive batchable messages to the same peer combined. The order of the messages to each peer is
    /// preserved.
    /// </summary>
    internal static IReadOnlyList<Output> Join(IReadOnlyList<Output> outputs)
    {
        if (!HasTwoParts(outputs)) return outputs;
        var joined = new List<Output>(outputs.Count);
        var open = new SortedDictionary<NodeId, Parts>();
        foreach (var output in outputs)
        {
            if (output is SendToPeer { Message.Lane: PeerLane.State } send)
            {
                if (open.TryGetValue(send.To, out var parts) && parts.TryAdd(send.Message)) continue;
                open.Remove(send.To);
                if (parts is not null) joined[parts.At] = new SendToPeer(send.To, parts.Whole);
                if (IsPart(send.Message)) open[send.To] = new Parts(joined.Count, send.Message);
            }

            joined.Add(output);
        }

        foreach (var (to, parts) in open) joined[parts.At] = new SendToPeer(to, parts.Whole);
        return joined;
    }

    private static bool HasTwoParts(IReadOnlyList<Output> outputs)
    {
        var parts = 0;
        for (var at = 0; at < outputs.Count; at++)
        {
            if (outputs[at] is SendToPeer send && IsPart(send.Message)) parts++;
        }

        return parts > 1;
    }

    // Estimates the encoded size of a message.
    private static int BytesOf(PeerMessage message) => HeadBytes + message switch
    {
        RepairCells cells => cells.Frame.Cells.Concat(cells.Pause?.Cells ?? []).Sum(DeltaFrame.BytesOf)
            + BytesOf(cells.Frame.Context) + BytesOf(cells.Since),
        RepairAsk ask => BytesOf(ask.Context) + (ask.Wants.Count * 8),
        _ => 0,
    };

    private static int BytesOf(DotContext? context) => context is null ? 0 : (context.Vector.Count + context.Cloud.Count) * DotBytes;

    /// <summary>Collects the messages of one batch, which will replace the first of them in the list of outputs.</summary>
    private sealed class Parts(int at, PeerMessage first)
    {
        private readonly List<PeerMessage> _messages = [first];
        private int _bytes = BytesOf(first);
        private int _withCells = first is RepairCells ? 1 : 0;

        public int At => at;

        public PeerMessage Whole => _messages.Count == 1 ? first : new PeerBatch(_messages);

        public bool TryAdd(PeerMessage message)
        {
            if (!IsPart(message) || _bytes >= BytesMax || _messages.Count == CountMax || (message is RepairCells && _withCells == CellsMax)) return false;
            if (message is RepairCells) _withCells++;
            _messages.Add(message);
            _bytes += BytesOf(message);
            return true;
        }
    }
}
