using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Keeps a node that has started from an old copy of its data directory from waking runs that the other owners have long since finished
/// and deleted. Repair quarantines such runs, but only after it has read the history files. So if the node's data is older than the grace
/// period of tombstones, a bucket's runs stay dormant until another owner has had the same cells.
/// </summary>
internal sealed class OldCopyGuard(TurnContext turn, CellStore store, ReplicationAcks acks)
{
    // The buckets that may have such runs, or null if there are none.
    private BucketSet? _doubtful;

    /// <summary>Examines the recovered data.</summary>
    public void OnStart(Now now)
    {
        if (!store.History.HasDormantFiles || now.WallMs - store.Clock.Last.PhysicalMs < turn.Settings.Forgetting.Grace.TotalMilliseconds)
            return;
        _doubtful = new BucketSet();
        foreach (var bucket in store.WorkflowBuckets.Where(static bucket => bucket.HasArchivedEntries)) _doubtful.Add(bucket.Number);
    }

    /// <summary>Returns true if the bucket has no such run, or if no other owner is up to tell.</summary>
    public bool IsCurrent(int bucket)
    {
        if (_doubtful?.Contains(bucket) != true) return true;
        var peers = turn.Placement.Map.HomeOwners(bucket).ToArray().Where(owner => owner != turn.Self && !turn.Placement.IsAbsent(owner))
            .ToList();
        if (!peers.Exists(peer => acks.IsReplicatedTo(peer, bucket, version: 0))) return peers.Count == 0;
        _doubtful.Remove(bucket);
        return true;
    }
}
