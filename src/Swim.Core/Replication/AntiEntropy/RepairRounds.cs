using Swim.Core.Primitives;

namespace Swim.Core.Replication.Repair;

/// <summary>
/// Starts the periodic background repairs, which eventually deliver whatever push and gossip have lost. It always picks the peer that has
/// waited longest. With a random choice among 30 peers, the unluckiest peer would wait four times as long, and garbage collection would be
/// delayed as much.
/// </summary>
internal sealed class RepairRounds(ReplicaCall call, Repairer repairer)
{
    private readonly SortedDictionary<NodeId, long> _turnTicks = [];
    private long _dueTicks;

    /// <summary>Opens an exchange if one is due.</summary>
    public void Tend()
    {
        if (call.Now.Ticks < _dueTicks) return;
        var third = call.Settings.RepairPeriod / 3;
        _dueTicks = call.Now.After(call.Prng.Between(call.Settings.RepairPeriod - third, call.Settings.RepairPeriod + third));
        if (Next() is not { } peer) return;
        _turnTicks[peer] = call.Now.Ticks;
        repairer.Open(peer);
    }

    // Ties are broken at random. Otherwise nodes that start together would all begin with the same peer.
    private NodeId? Next()
    {
        var peers = call.Placement.LivePeers.ToList();
        foreach (var gone in _turnTicks.Keys.Except(peers).ToList()) _turnTicks.Remove(gone);
        if (peers.Count == 0) return null;
        call.Prng.Shuffle(peers);
        return peers.MinBy(peer => _turnTicks.GetValueOrDefault(peer, long.MinValue));
    }
}
