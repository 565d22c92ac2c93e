using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Combines the repair requests, repair responses and push acknowledgments that one turn sends to one peer. A turn is a batch of inputs
/// that a node handles together. The receiver processes the messages in order in a single turn, so it writes one log record for all of them
/// and responds with one batch.
/// </summary>
/// <param name="Messages">From 2 to <see cref="CountMax"/> messages, for each of which <see cref="IsPart"/> is true.</param>
internal sealed record PeerBatch(IReadOnlyList<PeerMessage> Messages) : PeerMessage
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
    private const int HeaderBytes = 64;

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
    internal static IReadOnlyList<Output> Combine(IReadOnlyList<Output> outputs)
    {
        if (!HasTwoBatchableMessages(outputs)) return outputs;
        var combined = new List<Output>(outputs.Count);
        var openBatches = new SortedDictionary<NodeId, BatchBuilder>();
        foreach (var output in outputs)
        {
            if (output is SendToPeer { Message.Lane: PeerLane.State } send)
            {
                if (openBatches.TryGetValue(send.To, out var batch) && batch.TryAdd(send.Message)) continue;
                openBatches.Remove(send.To);
                if (batch is not null) combined[batch.OutputIndex] = new SendToPeer(send.To, batch.Result);
                if (IsPart(send.Message)) openBatches[send.To] = new BatchBuilder(combined.Count, send.Message);
            }

            combined.Add(output);
        }

        foreach (var (to, batch) in openBatches) combined[batch.OutputIndex] = new SendToPeer(to, batch.Result);
        return combined;
    }

    private static bool HasTwoBatchableMessages(IReadOnlyList<Output> outputs)
    {
        var count = 0;
        for (var at = 0; at < outputs.Count; at++)
        {
            if (outputs[at] is SendToPeer send && IsPart(send.Message)) count++;
        }

        return count > 1;
    }

    // Estimates the encoded size of a message.
    private static int BytesOf(PeerMessage message) => HeaderBytes + message switch
    {
        RepairCells cells => cells.Frame.Cells.Concat(cells.Pause?.Cells ?? []).Sum(DeltaFrame.BytesOf)
            + BytesOf(cells.Frame.Context) + BytesOf(cells.Since),
        RepairAsk request => BytesOf(request.Context) + (request.Wants.Count * 8),
        _ => 0,
    };

    private static int BytesOf(DotContext? context) => context is null ? 0 : (context.Vector.Count + context.Cloud.Count) * DotBytes;

    /// <summary>Collects the messages of one batch, which will replace the first of them in the list of outputs.</summary>
    private sealed class BatchBuilder(int outputIndex, PeerMessage first)
    {
        private readonly List<PeerMessage> _messages = [first];
        private int _bytes = BytesOf(first);
        private int _messagesWithCells = first is RepairCells ? 1 : 0;

        public int OutputIndex => outputIndex;

        public PeerMessage Result => _messages.Count == 1 ? first : new PeerBatch(_messages);

        public bool TryAdd(PeerMessage message)
        {
            if (!IsPart(message) || _bytes >= BytesMax || _messages.Count == CountMax
                || (message is RepairCells && _messagesWithCells == CellsMax))
                return false;
            if (message is RepairCells) _messagesWithCells++;
            _messages.Add(message);
            _bytes += BytesOf(message);
            return true;
        }
    }
}
