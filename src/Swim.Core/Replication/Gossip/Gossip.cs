using Swim.Core.Cells;
using Swim.Core.Primitives;

namespace Swim.Core.Replication.Gossip;

/// <summary>
/// Holds the new writes (rumors) that this node still has to pass on, and chooses the peers for each round of gossip. It implements rumor
/// mongering with a fixed number of rounds (Demers et al. 1987). In each of <see cref="Rounds"/> rounds, a rumor goes to
/// <see cref="Fanout"/> random peers, but never to its origin, to the node that it came from, or to the same peer twice.
/// <c>GossipHandler</c> schedules the rounds and sends the messages.
/// </summary>
internal sealed class Gossip(Prng prng)
{
    /// <summary>The number of peers that get a rumor in one round.</summary>
    public const int Fanout = 3;

    /// <summary>The number of rounds in which a node passes a rumor on.</summary>
    public const int Rounds = 3;

    /// <summary>
    /// The maximum number of queued rumors. Beyond it, the rumor with the most completed rounds is dropped, because it has spread furthest.
    /// </summary>
    public const int RumoursMax = 4_096;

    /// <summary>The maximum size of the queued rumors, which is enforced in the same way: 8 MiB.</summary>
    public const long BytesMax = 8 << 20;

    /// <summary>The approximate maximum size of the rumors in one round: 512 KiB. The remaining rumors wait for the next round.</summary>
    public const long RoundBytesMax = 512 << 10;

    private const int FrameBytes = 64;
    private readonly List<Heard> _heard = [];
    private long _bytes;

    /// <summary>The number of rumors that are still to be passed on.</summary>
    public int Count => _heard.Count;

    /// <summary>
    /// The number of rumors that were dropped before their last round because the queue was full. Repair delivers their writes instead.
    /// </summary>
    public long DroppedCount { get; private set; }

    /// <summary>Queues a rumor that was new to this node. <paramref name="from"/> is its sender, or this node for a local write.</summary>
    public void Hear(Rumour rumour, NodeId from)
    {
        var heard = new Heard(rumour, FrameBytes + rumour.Frame.Cells.Sum(static cell => (long)DeltaFrame.BytesOf(cell)));
        heard.Told.Add(rumour.Origin);
        heard.Told.Add(from);
        _heard.Add(heard);
        _bytes += heard.Bytes;
        while (_heard.Count > RumoursMax || (_bytes > BytesMax && _heard.Count > 1)) DropFurthest();
    }

    /// <summary>
    /// Plans one round. <paramref name="peers"/> are the other members that are up, and <paramref name="holds"/> tells whether a peer
    /// should store a bucket.
    /// </summary>
    public GossipRound Next(IEnumerable<NodeId> peers, Func<NodeId, int, bool> holds)
    {
        var order = peers.ToList();
        prng.Shuffle(order);
        var messages = new SortedDictionary<NodeId, List<Rumour>>();
        var sync = ChooseSync(order, holds);
        long bytes = 0;
        foreach (var heard in _heard)
        {
            if (bytes >= RoundBytesMax) break;
            bytes += heard.Bytes;
            Tell(heard, order, holds, messages);
        }

        _bytes -= _heard.Where(static heard => heard.RoundsDone >= Rounds).Sum(static heard => heard.Bytes);
        _heard.RemoveAll(static heard => heard.RoundsDone >= Rounds);
        if (Assertions.Enabled) Assertions.Check(_heard.Count > 0 || _bytes == 0, "an empty gossip queue counts no bytes");
        return new GossipRound([.. messages.Select(static message => (message.Key, (IReadOnlyList<Rumour>)message.Value))], sync);
    }

    // All rumors of a round use the same random order of peers, so that they can share messages.
    private static void Tell(Heard heard, List<NodeId> order, Func<NodeId, int, bool> holds, SortedDictionary<NodeId, List<Rumour>> messages)
    {
        heard.RoundsDone++;
        var told = 0;
        foreach (var peer in order)
        {
            if (told == Fanout) return;
            if (heard.Told.Contains(peer) || !holds(peer, heard.Rumour.Frame.Bucket)) continue;
            heard.Told.Add(peer);
            told++;
            if (!messages.TryGetValue(peer, out var message)) messages[peer] = message = [];
            message.Add(heard.Rumour);
        }
    }

    // Chooses a random rumor's bucket, and a peer to repair it with. The search starts at the end of the order, where peers are least
    // likely to get this round's rumors anyway.
    private (NodeId Peer, int Bucket)? ChooseSync(List<NodeId> order, Func<NodeId, int, bool> holds)
    {
        if (_heard.Count == 0) return null;
        var bucket = _heard[prng.Next(_heard.Count)].Rumour.Frame.Bucket;
        for (var i = order.Count - 1; i >= 0; i--)
        {
            if (holds(order[i], bucket)) return (order[i], bucket);
        }

        return null;
    }

    private void DropFurthest()
    {
        var furthest = 0;
        for (var i = 1; i < _heard.Count; i++)
        {
            if (_heard[i].RoundsDone > _heard[furthest].RoundsDone) furthest = i;
        }

        DroppedCount++;
        _bytes -= _heard[furthest].Bytes;
        _heard.RemoveAt(furthest);
    }

    private sealed class Heard(Rumour rumour, long bytes)
    {
        public Rumour Rumour => rumour;
        public long Bytes => bytes;
        public int RoundsDone { get; set; }
        public SortedSet<NodeId> Told { get; } = [];
    }
}
