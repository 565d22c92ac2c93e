using Swim.Core.Primitives;

namespace Swim.Core.Ownership;

/// <summary>
/// Remembers which peers were up in the previous placement, so that <c>Replicator</c> can start a repair with each peer that has returned
/// or is new.
/// </summary>
internal sealed class SeenPeers
{
    private readonly SortedDictionary<NodeId, bool> _isDown = [];

    /// <summary>Records the placement. Returns the live peers that were down before, and the live peers that were unknown before.</summary>
    public (List<NodeId> Returned, List<NodeId> Strangers) OnPlacement(Placement placement)
    {
        var up = placement.LivePeers.ToList();
        var seen = (up.Where(peer => _isDown.GetValueOrDefault(peer)).ToList(), up.Where(peer => !_isDown.ContainsKey(peer)).ToList());
        foreach (var peer in _isDown.Keys.Where(peer => placement.Find(peer) is null).ToList()) _isDown.Remove(peer);
        foreach (var peer in up) _isDown[peer] = false;
        foreach (var peer in _isDown.Keys.Where(placement.IsDown).ToList()) _isDown[peer] = true;
        // Members that are down when they are first seen are recorded too, so that they count as returned when they come up.
        foreach (var member in placement.Map.Members) _isDown.TryAdd(member.Id, placement.IsDown(member.Id));
        return seen;
    }
}
