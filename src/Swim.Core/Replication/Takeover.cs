using Swim.Core.Ownership;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Delays planning in the buckets that this node takes over from a planner that has gone down. That planner's last writes may have reached
/// only some other owner, so this node first repairs with the remaining owners. It waits for at most
/// <see cref="ReplicaSettings.ReadyTimeout"/>, and serves commands in the meantime.
/// </summary>
internal sealed class Takeover(ReplicaCall call)
{
    private readonly SortedSet<NodeId> _awaited = [];
    private BucketSet _buckets = new();
    private long _deadline;

    /// <summary>Returns true while the bucket must not be planned.</summary>
    public bool IsUnderWay(int bucket) => _awaited.Count > 0 && _buckets.Contains(bucket);

    /// <summary>
    /// Starts a takeover for each bucket whose planner has gone down. Returns the owners with which the caller must open an exchange.
    /// </summary>
    public SortedSet<NodeId> OnPlacement(Placement previous)
    {
        var now = call.Placement;
        var owners = new SortedSet<NodeId>();
        if (!previous.LivePeers.Any(now.IsDown)) return owners;
        for (var bucket = 0; bucket < Buckets.Count; bucket++)
        {
            if (!now.Plans(bucket) || previous.ActingOwners(bucket) is not [var planner, .. var others] || !now.IsDown(planner)) continue;
            _buckets.Add(bucket);
            owners.UnionWith(others.Where(owner => owner != call.Self && !now.IsDown(owner)));
        }

        _awaited.UnionWith(owners);
        if (owners.Count > 0) _deadline = call.Now.After(call.Settings.ReadyTimeout);
        if (_awaited.Count == 0) _buckets = new();
        return owners;
    }

    /// <summary>Records a finished exchange. Returns the buckets that may now be planned, or null if the takeover isn't over.</summary>
    public BucketSet? OnExchanged(NodeId peer) => _awaited.Remove(peer) && _awaited.Count == 0 ? End() : null;

    /// <summary>Ends the takeover if its deadline has passed. Returns the buckets that may now be planned, or null.</summary>
    public BucketSet? Expire() => _awaited.Count > 0 && call.Now.Ticks >= _deadline ? End() : null;

    private BucketSet End()
    {
        var buckets = _buckets;
        _buckets = new();
        _awaited.Clear();
        return buckets;
    }
}
