using Swim.Core.Ownership;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// The buckets that this node plans because their planner has gone down. That planner's last writes may have reached only another owner, so
/// this node repairs with those owners first. It waits no longer than <see cref="ReplicaSettings.ReadyTimeout"/>, and serves commands meanwhile.
/// </summary>
internal sealed class Takeover(ReplicaCall call)
{
    private readonly SortedSet<NodeId> _awaited = [];
    private BucketSet _buckets = new();
    private long _deadline;

    /// <summary>True while the bucket must not be planned.</summary>
    public bool IsUnderWay(int bucket) => _awaited.Count > 0 && _buckets.Contains(bucket);

    /// <summary>The members have changed. Gives the owners with which an exchange has to begin now.</summary>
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

    /// <summary>An exchange with that member has ended. Gives the buckets that may be planned now, if any.</summary>
    public BucketSet? OnExchanged(NodeId peer) => _awaited.Remove(peer) && _awaited.Count == 0 ? End() : null;

    /// <summary>Time has passed. Gives the buckets that may be planned now, if any.</summary>
    public BucketSet? Expire() => _awaited.Count > 0 && call.Now.Ticks >= _deadline ? End() : null;

    private BucketSet End()
    {
        var buckets = _buckets;
        _buckets = new();
        _awaited.Clear();
        return buckets;
    }
}
