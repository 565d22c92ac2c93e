using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Holds the new writes (rumors) that this node still has to pass on, and chooses the peers for each round of gossip. It implements rumor
/// mongering with a fixed number of rounds (Demers et al. 1987). In each of <see cref="Rounds"/> rounds, a rumor goes to
/// <see cref="Fanout"/> random peers, but never to its origin, to the node that it came from, or to the same peer twice.
/// <c>GossipHandler</c> schedules the rounds and sends the messages.
/// </summary>
internal sealed class GossipQueue(Prng prng)
{
    /// <summary>The number of peers that get a rumor in one round.</summary>
    public const int Fanout = 3;

    /// <summary>The number of rounds in which a node passes a rumor on.</summary>
    public const int Rounds = 3;

    /// <summary>
    /// The maximum number of queued rumors. Beyond it, the rumor with the most completed rounds is dropped, because it has spread furthest.
    /// </summary>
    public const int RumorsMax = 4_096;

    /// <summary>The maximum size of the queued rumors, which is enforced in the same way: 8 MiB.</summary>
    public const long BytesMax = 8 << 20;

    /// <summary>The approximate maximum size of the rumors in one round: 512 KiB. The remaining rumors wait for the next round.</summary>
    public const long RoundBytesMax = 512 << 10;

    private const int FrameOverheadBytes = 64;
    private readonly List<PendingRumor> _pending = [];
    private long _bytes;

    /// <summary>The number of rumors that are still to be passed on.</summary>
    public int Count => _pending.Count;

    /// <summary>
    /// The number of rumors that were dropped before their last round because the queue was full. Repair delivers their writes instead.
    /// </summary>
    public long DroppedCount { get; private set; }

    /// <summary>Queues a rumor that was new to this node. <paramref name="from"/> is its sender, or this node for a local write.</summary>
    public void Add(Rumour rumor, NodeId from)
    {
        var pending = new PendingRumor(rumor, FrameOverheadBytes + rumor.Frame.Cells.Sum(static cell => (long)DeltaFrame.BytesOf(cell)));
        pending.InformedPeers.Add(rumor.Origin);
        pending.InformedPeers.Add(from);
        _pending.Add(pending);
        _bytes += pending.Bytes;
        while (_pending.Count > RumorsMax || (_bytes > BytesMax && _pending.Count > 1)) DropMostSpread();
    }

    /// <summary>
    /// Plans one round. <paramref name="peers"/> are the other members that are up, and <paramref name="shouldStore"/> tells whether a peer
    /// should store a bucket.
    /// </summary>
    public GossipRound NextRound(IEnumerable<NodeId> peers, Func<NodeId, int, bool> shouldStore)
    {
        var shuffledPeers = peers.ToList();
        prng.Shuffle(shuffledPeers);
        var messages = new SortedDictionary<NodeId, List<Rumour>>();
        var repairTarget = ChooseRepairTarget(shuffledPeers, shouldStore);
        long bytes = 0;
        foreach (var pending in _pending)
        {
            if (bytes >= RoundBytesMax) break;
            bytes += pending.Bytes;
            AssignRecipients(pending, shuffledPeers, shouldStore, messages);
        }

        _bytes -= _pending.Where(static pending => pending.RoundsDone >= Rounds).Sum(static pending => pending.Bytes);
        _pending.RemoveAll(static pending => pending.RoundsDone >= Rounds);
        if (Assertions.Enabled) Assertions.Check(_pending.Count > 0 || _bytes == 0, "an empty gossip queue counts no bytes");
        return new GossipRound([.. messages.Select(static message => (message.Key, (IReadOnlyList<Rumour>)message.Value))], repairTarget);
    }

    // All rumors of a round use the same random order of peers, so that they can share messages.
    private static void AssignRecipients(PendingRumor pending, List<NodeId> shuffledPeers, Func<NodeId, int, bool> shouldStore,
        SortedDictionary<NodeId, List<Rumour>> messages)
    {
        pending.RoundsDone++;
        var recipientCount = 0;
        foreach (var peer in shuffledPeers)
        {
            if (recipientCount == Fanout) return;
            if (pending.InformedPeers.Contains(peer) || !shouldStore(peer, pending.Rumour.Frame.Bucket)) continue;
            pending.InformedPeers.Add(peer);
            recipientCount++;
            if (!messages.TryGetValue(peer, out var message)) messages[peer] = message = [];
            message.Add(pending.Rumour);
        }
    }

    // Chooses a random rumor's bucket, and a peer to repair it with. The search starts at the end of the order, where peers are least
    // likely to get this round's rumors anyway.
    private (NodeId Peer, int Bucket)? ChooseRepairTarget(List<NodeId> shuffledPeers, Func<NodeId, int, bool> shouldStore)
    {
        if (_pending.Count == 0) return null;
        var bucket = _pending[prng.Next(_pending.Count)].Rumour.Frame.Bucket;
        for (var i = shuffledPeers.Count - 1; i >= 0; i--)
        {
            if (shouldStore(shuffledPeers[i], bucket)) return (shuffledPeers[i], bucket);
        }

        return null;
    }

    private void DropMostSpread()
    {
        var mostSpread = 0;
        for (var i = 1; i < _pending.Count; i++)
        {
            if (_pending[i].RoundsDone > _pending[mostSpread].RoundsDone) mostSpread = i;
        }

        DroppedCount++;
        _bytes -= _pending[mostSpread].Bytes;
        _pending.RemoveAt(mostSpread);
    }

    private sealed class PendingRumor(Rumour rumor, long bytes)
    {
        public Rumour Rumour => rumor;
        public long Bytes => bytes;
        public int RoundsDone { get; set; }
        public SortedSet<NodeId> InformedPeers { get; } = [];
    }
}
