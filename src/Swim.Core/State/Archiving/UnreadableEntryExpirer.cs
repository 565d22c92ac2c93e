using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Drops the archive entries (archived workflow trees) that their only owner can't read, at the time when their tombstones would have been
/// dropped. The garbage collector can't do that, because it needs their cells. All unreadable entries of a bucket are dropped together,
/// because the totals of a single unreadable entry aren't known.
/// </summary>
internal sealed class UnreadableEntryExpirer(TurnContext turn, CellStore store, Replicator replicator)
{
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);

    // For each bucket, the Unix time that the horizon must pass before the bucket is recounted again.
    private readonly Dictionary<int, long> _recountAtMsByBucket = [];
    private readonly HashSet<HistoryFile> _reportedFiles = [];
    private long _nextCheckTicks;
    private bool _isBusy;

    // The time up to which this node has received every member's writes. Only older data can be deleted.
    private Horizon Horizon => replicator.Collector.Horizon;

    private bool CanRun => replicator.Readiness.IsReady && !turn.IsDiskFull && !store.System.Pause.IsPaused;

    /// <summary>
    /// Starts recounting the next bucket that has unreadable entries and is due. A recount reads all of the bucket's entries, to find the
    /// unreadable ones and to add up the rest.
    /// </summary>
    public void OnTick()
    {
        if (_isBusy || turn.Now.Ticks < _nextCheckTicks || store.History.SuspectedBuckets.Count == 0 || !CanRun) return;
        var horizonMs = Horizon.Value.PhysicalMs;
        var due = store.History.SuspectedBuckets
            .Where(bucketNumber => _recountAtMsByBucket.GetValueOrDefault(bucketNumber, -1) < horizonMs && IsOnlyOwner(bucketNumber));
        if (due.FirstOrDefault(-1) is >= 0 and var next) StartRecount(next);
        else _nextCheckTicks = turn.Now.After(CheckPeriod);
    }

    private bool IsOnlyOwner(int bucket) => turn.Placement.Map.HomeOwners(bucket) is [var only] && only == turn.Self;

    private void StartRecount(int bucketNumber)
    {
        if (store.Find(bucketNumber) is not { Archive: { } archive } bucket)
        {
            Untrack(bucketNumber);
            return;
        }

        _isBusy = true;
        var changeCount = archive.ChangeCount;
        var job = new FindUnreadableExpiryJob([.. archive.All], turn.Settings.Forgetting);
        replicator.Jobs.Start(job, result =>
        {
            _isBusy = false;
            if (result is null || store.Find(bucketNumber) != bucket || archive.ChangeCount != changeCount || !CanRun
                || !IsOnlyOwner(bucketNumber))
                _nextCheckTicks = turn.Now.After(CheckPeriod);
            else OnRecounted(bucket, result);
            OnTick();
        });
    }

    private void OnRecounted(Bucket bucket, UnreadableExpiryResult result)
    {
        var unreadable = result.Recount.Unreadable;
        if (unreadable.Count == 0) Untrack(bucket.Number);

        // A loaded entry isn't lost, so it is unarchived before the bucket is recounted again.
        else if (unreadable.Any(bucket.IsLoaded)) bucket.Unarchive(unreadable.Contains);
        else if (result.ExpiryMs < Horizon.Value.PhysicalMs) DropUnreadable(bucket, result.Recount);
        else KeepAndReport(bucket, result);
    }

    // The failure may be transient, so the bucket is read again at least once per scrub period.
    private void KeepAndReport(Bucket bucket, UnreadableExpiryResult result)
    {
        var horizonMs = Horizon.Value.PhysicalMs;
        _recountAtMsByBucket[bucket.Number] = Math.Clamp(
            result.ExpiryMs, horizonMs, horizonMs + (long)replicator.ArchiveLoader.Options.ScrubPeriod.TotalMilliseconds);
        _reportedFiles.RemoveWhere(static file => file.IsDead);
        foreach (var file in result.Recount.Unreadable.Select(static address => address.File).Distinct()
            .OrderBy(static file => file.Number))
        {
            replicator.Jobs.OnDamaged(file);
            if (_reportedFiles.Add(file)) turn.Outbox.Notify(new HistoryUnreadable(file.Name));
        }
    }

    // The low-water mark (the time before which unknown workflows are rejected) rises as it does when a tombstone is dropped, so that no
    // old copy of these workflows is accepted again.
    private void DropUnreadable(Bucket bucket, RecountResult recount)
    {
        var workflows = bucket.Archive!.Totals.Workflows - recount.Totals.Workflows;
        bucket.DropUnreadableEntries(recount.Unreadable, recount.Totals);
        store.Purge(new PurgeRecord(bucket.Number, Horizon.Value, [], []));
        turn.Outbox.Notify(new UnreadableExpired(bucket.Number, workflows));
        Untrack(bucket.Number);
    }

    private void Untrack(int bucket)
    {
        store.History.SuspectedBuckets.Remove(bucket);
        _recountAtMsByBucket.Remove(bucket);
    }
}
