using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Starts the periodic background repairs, which eventually deliver whatever push and gossip have lost. It always picks the peer that has
/// waited longest. With a random choice among 30 peers, the unluckiest peer would wait four times as long, and garbage collection would be
/// delayed as much.
/// </summary>
internal sealed class RepairScheduler(TurnContext turn, Repairer repairer)
{
    private readonly SortedDictionary<NodeId, long> _lastRepairTicksByPeer = [];
    private long _dueTicks;

    /// <summary>Opens an exchange if one is due.</summary>
    public void OnTick()
    {
        if (turn.Now.Ticks < _dueTicks) return;
        var jitter = turn.Settings.RepairPeriod / 3;
        _dueTicks = turn.Now.After(turn.Prng.Between(turn.Settings.RepairPeriod - jitter, turn.Settings.RepairPeriod + jitter));
        if (ChooseNextPeer() is not { } peer) return;
        _lastRepairTicksByPeer[peer] = turn.Now.Ticks;
        repairer.Open(peer);
    }

    // Ties are broken at random. Otherwise nodes that start together would all begin with the same peer.
    private NodeId? ChooseNextPeer()
    {
        var peers = turn.Placement.LivePeers.ToList();
        foreach (var gone in _lastRepairTicksByPeer.Keys.Except(peers).ToList()) _lastRepairTicksByPeer.Remove(gone);
        if (peers.Count == 0) return null;
        turn.Prng.Shuffle(peers);
        return peers.MinBy(peer => _lastRepairTicksByPeer.GetValueOrDefault(peer, long.MinValue));
    }
}
