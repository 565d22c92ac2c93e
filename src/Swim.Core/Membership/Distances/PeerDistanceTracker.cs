using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>The measured network distance from this node to a member.</summary>
/// <param name="Id">The member's ID.</param>
/// <param name="Latest">The latest measured round-trip time.</param>
/// <param name="MeasuredTicks">The monotonic time of that measurement.</param>
/// <param name="Coordinate">The coordinate that the member has reported, or null if it has reported no valid coordinate.</param>
internal sealed record PeerDistance(NodeId Id, TimeSpan Latest, long MeasuredTicks, Coordinate? Coordinate);

/// <summary>
/// Records the round-trip times that probes measure, and uses them to update this node's network coordinate. It has one entry for each
/// member that has responded, so the member table bounds its size. It is used only by the membership loop.
/// </summary>
internal sealed class PeerDistanceTracker(NodeId self)
{
    private readonly SortedDictionary<NodeId, PeerSamples> _peers = [];
    // Vivaldi has its own random generator, so that coordinates don't affect which members are probed.
    private readonly Vivaldi _vivaldi = new(new Prng(StableHash.Of(self.Value, Coordinate.Dimensions)));
    private byte[]? _encoded;

    public Coordinate LocalCoordinate => _vivaldi.Current;

    /// <summary>The local coordinate in the form that acks carry.</summary>
    public ReadOnlyMemory<byte> EncodedCoordinate => _encoded ??= LocalCoordinate.Encode();

    /// <summary>The measurements of all peers, ordered by ID.</summary>
    public IReadOnlyList<PeerDistance> All => [.. _peers.Select(static peer => peer.Value.ToDistance(peer.Key))];

    /// <summary>
    /// Records a direct, timely ack. <paramref name="encodedCoordinate"/> is empty if the ack had no coordinate. Returns false if the
    /// coordinate is invalid. The update uses the median of the last three round trips, so that one delayed packet has no effect (Ledlie et
    /// al. 2007, section 4).
    /// </summary>
    public bool OnRoundTrip(NodeId id, TimeSpan roundTrip, ReadOnlySpan<byte> encodedCoordinate, Now now)
    {
        if (!_peers.TryGetValue(id, out var peer)) _peers[id] = peer = new PeerSamples();
        peer.Add(roundTrip, now);
        if (encodedCoordinate.IsEmpty) return true;
        if (Coordinate.TryDecode(encodedCoordinate) is not { } coordinate) return false;
        peer.Coordinate = coordinate;
        if (_vivaldi.TryUpdate(coordinate, peer.Median.TotalMilliseconds)) _encoded = null;
        return true;
    }

    /// <summary>Discards the measurements of a peer that has restarted or left, because it may now be somewhere else.</summary>
    public void Forget(NodeId id) => _peers.Remove(id);

    private sealed class PeerSamples
    {
        // These initial values make the median of one sample that sample, and the median of two samples the shorter one.
        private TimeSpan _latest = TimeSpan.MinValue;
        private TimeSpan _previous = TimeSpan.MaxValue;
        private TimeSpan _oldest;
        private long _measuredTicks;

        public Coordinate? Coordinate { get; set; }

        public TimeSpan Median
        {
            get
            {
                var (low, high) = _latest < _previous ? (_latest, _previous) : (_previous, _latest);
                return _oldest < low ? low : _oldest > high ? high : _oldest;
            }
        }

        public void Add(TimeSpan roundTrip, Now now) =>
            (_oldest, _previous, _latest, _measuredTicks) = (_previous, _latest, roundTrip, now.Ticks);

        public PeerDistance ToDistance(NodeId id) => new(id, _latest, _measuredTicks, Coordinate);
    }
}
