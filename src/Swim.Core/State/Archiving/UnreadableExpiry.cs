using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Replication;
using Swim.Core.Replication.Collection;

namespace Swim.Core.Sealing;

/// <summary>
/// Drops the archive entries (archived workflow trees) that their only owner can't read, at the time when their tombstones would have been
/// dropped. The garbage collector can't do that, because it needs their cells. All unreadable entries of a bucket are dropped together,
/// because the totals of a single unreadable entry aren't known.
/// </summary>
internal sealed class UnreadableExpiry(ReplicaCall call, CellStore store, Replicator replicator)
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    // Each bucket is recounted again once the horizon has passed this Unix time.
    private readonly Dictionary<int, long> _recountMs = [];
    private readonly HashSet<HistoryFile> _told = [];
    private long _lookTicks;
    private bool _isBusy;

    // The time up to which this node has received every member's writes. Only older data can be deleted.
    private Horizon Horizon => replicator.Collector.Horizon;

    private bool MayWork => replicator.Readiness.IsReady && !call.IsDiskFull && !store.System.Pause.IsOn;

    /// <summary>Starts recounting the next bucket that has unreadable entries and is due.</summary>
    public void Tend()
    {
        if (_isBusy || call.Now.Ticks < _lookTicks || store.History.SuspectedBuckets.Count == 0 || !MayWork) return;
        var horizonMs = Horizon.Value.PhysicalMs;
        var due = store.History.SuspectedBuckets.Where(number => _recountMs.GetValueOrDefault(number, -1) < horizonMs && IsOnlyOwner(number));
        if (due.FirstOrDefault(-1) is >= 0 and var next) Recount(next);
        else _lookTicks = call.Now.After(LookPeriod);
    }

    private bool IsOnlyOwner(int bucket) => call.Placement.Map.HomeOwners(bucket) is [var only] && only == call.Self;

    private void Recount(int number)
    {
        if (store.Find(number) is not { Sealed: { } part } bucket)
        {
            Clear(number);
            return;
        }

        _isBusy = true;
        var changes = part.Changes;
        var job = new FindExpiry([.. part.All], call.Settings.Forgetting);
        replicator.Jobs.Start(job, found =>
        {
            _isBusy = false;
            if (found is null || store.Find(number) != bucket || part.Changes != changes || !MayWork || !IsOnlyOwner(number))
                _lookTicks = call.Now.After(LookPeriod);
            else OnFound(bucket, found);
            Tend();
        });
    }

    private void OnFound(Bucket bucket, FoundExpiry found)
    {
        var unreadable = found.Counted.Unreadable;
        if (unreadable.Count == 0) Clear(bucket.Number);

        // A loaded entry isn't lost, so it is unarchived before the bucket is recounted again.
        else if (unreadable.Any(bucket.IsLoaded)) bucket.Thaw(unreadable.Contains);
        else if (found.ExpiryMs < Horizon.Value.PhysicalMs) Drop(bucket, found.Counted);
        else Keep(bucket, found);
    }

    // The failure may be transient, so the bucket is read again at least once per scrub period.
    private void Keep(Bucket bucket, FoundExpiry found)
    {
        var horizonMs = Horizon.Value.PhysicalMs;
        _recountMs[bucket.Number] = Math.Clamp(
            found.ExpiryMs, horizonMs, horizonMs + (long)replicator.Loads.Options.ScrubPeriod.TotalMilliseconds);
        _told.RemoveWhere(static file => file.IsDead);
        foreach (var file in found.Counted.Unreadable.Select(static address => address.File).Distinct().OrderBy(static file => file.Number))
        {
            replicator.Jobs.OnDamaged(file);
            if (_told.Add(file)) call.Outbox.Notify(new HistoryUnreadable(file.Name));
        }
    }

    // The low-water mark rises as it does when a tombstone is dropped, so that no old copy of these workflows is accepted again.
    private void Drop(Bucket bucket, Counted counted)
    {
        var workflows = bucket.Sealed!.Sums.Workflows - counted.Sums.Workflows;
        bucket.LosePacks(counted.Unreadable, counted.Sums);
        store.Forget(new Forgetting(bucket.Number, Horizon.Value, [], []));
        call.Outbox.Notify(new UnreadableExpired(bucket.Number, workflows));
        Clear(bucket.Number);
    }

    private void Clear(int bucket)
    {
        store.History.SuspectedBuckets.Remove(bucket);
        _recountMs.Remove(bucket);
    }
}
