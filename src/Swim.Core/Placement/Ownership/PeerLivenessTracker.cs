using Swim.Core.Primitives;

namespace Swim.Core.Placement;

/// <summary>
/// Remembers which peers were up in the previous placement, so that <c>Replicator</c> can start a repair with each peer that has returned
/// or is new.
/// </summary>
internal sealed class PeerLivenessTracker
{
    private readonly SortedDictionary<NodeId, bool> _wasDownByPeer = [];

    /// <summary>Records the placement. Returns the live peers that were down before, and the live peers that were unknown before.</summary>
    public (List<NodeId> Returned, List<NodeId> NewPeers) OnPlacement(PlacementView placement)
    {
        var up = placement.LivePeers.ToList();
        var changes = (up.Where(peer => _wasDownByPeer.GetValueOrDefault(peer)).ToList(), up
            .Where(peer => !_wasDownByPeer.ContainsKey(peer)).ToList());
        foreach (var peer in _wasDownByPeer.Keys.Where(peer => placement.Find(peer) is null).ToList()) _wasDownByPeer.Remove(peer);
        foreach (var peer in up) _wasDownByPeer[peer] = false;
        foreach (var peer in _wasDownByPeer.Keys.Where(placement.IsDown).ToList()) _wasDownByPeer[peer] = true;
        // Members that are down when they are first seen are recorded too, so that they count as returned when they come up.
        foreach (var member in placement.Map.Members) _wasDownByPeer.TryAdd(member.Id, placement.IsDown(member.Id));
        return changes;
    }
}
