using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Finds the peers that count as up, but from which nothing arrives. An isolated node needs half a minute to declare its peers dead,
/// whereas they take over its work within seconds.
/// </summary>
/// <remarks>
/// Each round pings one peer that has been quiet, and eight more for each ping that is still unanswered. So the cost on a healthy cluster
/// doesn't grow with its size, and a busy cluster sends no pings. Any message counts as an answer. Time is counted in rounds, so this
/// node's own stalls aren't held against a peer.
/// </remarks>
internal sealed class PeerSilence(TurnContext turn)
{
    /// <summary>A ping is a <see cref="ClockAsk"/> with this time, because every release answers that, even with a full disk.</summary>
    public const long PingTicks = -1;

    private const int SilentRounds = 2;

    // A peer that still answers the failure detector is more likely overloaded than cut off.
    private const int BusySilentRounds = 10;
    private const int PingsPerDoubt = 8;
    private const int PingsMax = 256;

    private static readonly TimeSpan RoundPeriod = TimeSpan.FromSeconds(1);

    private Dictionary<NodeId, Peer> _peers = [];
    private long _round;
    private long? _roundTicks;

    public bool IsSilent(NodeId id) => _peers.GetValueOrDefault(id) is { IsSilent: true };

    public void OnPlacement() => _peers = turn.Placement.LivePeers
        .ToDictionary(static id => id, id => _peers.GetValueOrDefault(id) ?? new() { HeardRound = _round });

    /// <summary>Records a message. Returns true if its sender was silent until now.</summary>
    public bool OnMessage(NodeId from)
    {
        if (!_peers.TryGetValue(from, out var peer)) return false;
        var wasSilent = peer.IsSilent;
        (peer.HeardRound, peer.UnansweredSinceRound, peer.IsBusy, peer.IsSilent) = (_round, null, false, false);
        return wasSilent;
    }

    /// <summary>Records that a peer has answered a probe of the failure detector.</summary>
    public void OnProbeAnswered(NodeId id)
    {
        if (_peers.GetValueOrDefault(id) is { UnansweredSinceRound: not null } peer) peer.IsBusy = true;
    }

    /// <summary>Runs a round if one is due, and returns true in that case.</summary>
    public bool TryRunRound()
    {
        var elapsed = turn.Now.Since(_roundTicks ??= turn.Now.Ticks);
        if (elapsed < RoundPeriod) return false;
        _roundTicks = turn.Now.Ticks;
        _round++;
        var doubts = 0;
        foreach (var peer in _peers.Values.Where(static peer => peer.UnansweredSinceRound is not null))
        {
            // After a stall, the answers may be waiting unread.
            if (elapsed >= 2 * RoundPeriod) peer.UnansweredSinceRound = _round;
            peer.IsSilent |= _round - peer.UnansweredSinceRound >= (peer.IsBusy ? BusySilentRounds : SilentRounds);
            doubts++;
        }

        Ping(Math.Min(1 + (doubts * PingsPerDoubt), PingsMax));
        return true;
    }

    private void Ping(int count)
    {
        var quiet = _peers.Where(entry => entry.Value.HeardRound < _round - 1)
            .OrderBy(static entry => entry.Value.PingedRound).ThenBy(entry => StableHash.Of(turn.Self.Value, entry.Key.Value));
        foreach (var (id, peer) in quiet.Take(count))
        {
            peer.PingedRound = _round;
            peer.UnansweredSinceRound ??= _round;
            turn.Send(id, new ClockAsk(PingTicks));
        }
    }

    private sealed class Peer
    {
        public long HeardRound { get; set; }

        public long PingedRound { get; set; }

        /// <summary>The round of the first ping since the peer's last message, or null if there was none.</summary>
        public long? UnansweredSinceRound { get; set; }

        public bool IsBusy { get; set; }

        public bool IsSilent { get; set; }
    }
}
