using Swim.Core.Placement;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Delays planning in the buckets that this node takes over from a planner that has gone down or has withdrawn. A bucket's planner is the
/// owner that schedules its workflows. The old planner's last writes may have reached only some other owner, so this node first fetches
/// them in a repair exchange with each owner that is up. It waits for at most <see cref="ReplicaSettings.ReadyTimeout"/>, and serves
/// commands in the meantime.
/// </summary>
internal sealed class PlannerTakeover(TurnContext turn)
{
    private readonly SortedSet<NodeId> _awaitedOwners = [];
    private BucketSet _buckets = new();
    private long _deadline;

    /// <summary>Returns true while the bucket must not be planned.</summary>
    public bool IsInProgress(int bucket) => _awaitedOwners.Count > 0 && _buckets.Contains(bucket);

    /// <summary>
    /// Starts a takeover for each bucket whose planner has become absent. Returns the owners with which the caller must open an exchange.
    /// </summary>
    public SortedSet<NodeId> OnPlacement(PlacementView previous)
    {
        var current = turn.Placement;
        var owners = new SortedSet<NodeId>();
        if (!previous.LivePeers.Except(previous.Withdrawn).Any(current.IsAbsent)) return owners;
        for (var bucket = 0; bucket < Buckets.Count; bucket++)
        {
            if (!current.Plans(bucket) || previous.ActingOwners(bucket) is not [var planner, ..] before || !current.IsAbsent(planner))
                continue;
            _buckets.Add(bucket);
            owners.UnionWith(before.Where(owner => owner != turn.Self && !current.IsDown(owner)));
        }

        _awaitedOwners.UnionWith(owners);
        if (owners.Count > 0) _deadline = turn.Now.After(turn.Settings.ReadyTimeout);
        if (_awaitedOwners.Count == 0) _buckets = new();
        return owners;
    }

    /// <summary>Records a finished exchange. Returns the buckets that may now be planned, or null if the takeover isn't over.</summary>
    public BucketSet? OnExchangeFinished(NodeId peer) => _awaitedOwners.Remove(peer) && _awaitedOwners.Count == 0 ? Finish() : null;

    /// <summary>Ends the takeover if its deadline has passed. Returns the buckets that may now be planned, or null.</summary>
    public BucketSet? TryTimeOut() => _awaitedOwners.Count > 0 && turn.Now.Ticks >= _deadline ? Finish() : null;

    private BucketSet Finish()
    {
        var buckets = _buckets;
        _buckets = new();
        _awaitedOwners.Clear();
        return buckets;
    }
}
