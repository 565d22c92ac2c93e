using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>The measured network distance from this node to a member.</summary>
/// <param name="Id">The member's ID.</param>
/// <param name="Latest">The latest measured round-trip time.</param>
/// <param name="MeasuredTicks">The monotonic time of that measurement.</param>
/// <param name="Coordinate">The coordinate that the member has reported, or null if it has reported no valid coordinate.</param>
public sealed record PeerDistance(NodeId Id, TimeSpan Latest, long MeasuredTicks, Coordinate? Coordinate);

/// <summary>
/// Records the round-trip times that probes measure, and uses them to update this node's network coordinate. It has one entry for each
/// member that has responded, so the member table bounds its size. It is used only by the membership loop.
/// </summary>
internal sealed class PeerDistances(NodeId self)
{
    private readonly SortedDictionary<NodeId, Peer> _peers = [];
    // Vivaldi has its own random generator, so that coordinates don't affect which members are probed.
    private readonly Vivaldi _vivaldi = new(new Prng(StableHash.Of(self.Value, Coordinate.Dimensions)));
    private byte[]? _encoded;

    public Coordinate Own => _vivaldi.Own;

    /// <summary>The local coordinate in the form that acks carry.</summary>
    public ReadOnlyMemory<byte> Encoded => _encoded ??= Own.Encode();

    /// <summary>The measurements of all peers, ordered by ID.</summary>
    public IReadOnlyList<PeerDistance> All => [.. _peers.Select(static peer => peer.Value.At(peer.Key))];

    /// <summary>
    /// Records a direct, timely ack. <paramref name="told"/> is empty if the ack had no coordinate. Returns false if the coordinate is
    /// invalid. The update uses the median of the last three round trips, so that one delayed packet has no effect (Ledlie et al. 2007,
    /// section 4).
    /// </summary>
    public bool OnRoundTrip(NodeId id, TimeSpan took, ReadOnlySpan<byte> told, Now now)
    {
        if (!_peers.TryGetValue(id, out var peer)) _peers[id] = peer = new Peer();
        peer.Add(took, now);
        if (told.IsEmpty) return true;
        if (Coordinate.TryDecode(told) is not { } coordinate) return false;
        peer.Coordinate = coordinate;
        if (_vivaldi.Move(coordinate, peer.Median.TotalMilliseconds)) _encoded = null;
        return true;
    }

    /// <summary>Discards the measurements of a peer that has restarted or left, because it may now be somewhere else.</summary>
    public void Forget(NodeId id) => _peers.Remove(id);

    private sealed class Peer
    {
        // These initial values make the median of one sample that sample, and the median of two samples the shorter one.
        private TimeSpan _latest = TimeSpan.MinValue;
        private TimeSpan _before = TimeSpan.MaxValue;
        private TimeSpan _first;
        private long _ticks;

        public Coordinate? Coordinate { get; set; }

        public TimeSpan Median
        {
            get
            {
                var (low, high) = _latest < _before ? (_latest, _before) : (_before, _latest);
                return _first < low ? low : _first > high ? high : _first;
            }
        }

        public void Add(TimeSpan took, Now now) => (_first, _before, _latest, _ticks) = (_before, _latest, took, now.Ticks);

        public PeerDistance At(NodeId id) => new(id, _latest, _ticks, Coordinate);
    }
}
