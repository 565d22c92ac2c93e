using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Repairs damaged history files by dropping the archive entries (archived workflow trees) that can't be read, so that repair copies them
/// from the other owners. If no other owner is up, the entries stay in the index. Their workflows then count as unreadable instead of
/// unknown, and keep their keys.
/// </summary>
internal sealed class HistoryFileRepairer(TurnContext turn, CellStore store, Replicator replicator, HistoryJobRunner jobs)
{
    // For each bucket, since when this node may have had the only copy of its unreadable entries.
    private readonly Dictionary<int, long> _soleCopySinceTicks = [];
    private readonly CorruptionChecker _corruptionChecker = new(store, jobs);
    private bool _isBusy;

    /// <summary>The number of entries that have been dropped since startup.</summary>
    public long LostCount { get; private set; }

    // How long entries that may be the only copy are kept before they are dropped. A bad checksum is permanent, so the wait is then only
    // long enough for the other owners to report what they have.
    private TimeSpan SoleCopyTimeout =>
        replicator.ArchiveLoader.Options.CleanupTimeout / (_corruptionChecker.IsAllDamagePermanent ? 60 : 1);

    // A node whose timestamps are too far in the future isn't ready until an offline tool has rewritten them, and that tool needs intact
    // files.
    private bool CanRun => replicator.Readiness.IsReady || replicator.Clock.AreTimestampsRejected;

    /// <summary>
    /// Starts recounting the next bucket that has unreadable entries and may drop them. A recount reads all of the bucket's entries, to
    /// find the unreadable ones and to add up the rest.
    /// </summary>
    public void OnTick()
    {
        var suspected = store.History.SuspectedBuckets;
        if (_isBusy || suspected.Count == 0 || turn.IsDiskFull || !CanRun) return;
        if (_soleCopySinceTicks.Count > 0) _corruptionChecker.OnTick();
        var timeout = SoleCopyTimeout;
        var bucketNumber = suspected.FirstOrDefault(bucket => CanDropEntries(bucket, timeout), -1);

        // The number is -1 if no bucket qualifies. Otherwise, the bucket leaves the set while it is being recounted.
        if (!suspected.Remove(bucketNumber) || store.Find(bucketNumber) is not { Archive: { } archive } bucket) return;
        _isBusy = true;
        var changeCount = archive.ChangeCount;
        jobs.Start(new RecountJob([.. archive.All]), recount =>
        {
            _isBusy = false;
            if (store.Find(bucketNumber) != bucket) return;
            foreach (var file in recount?.Unreadable.Select(static address => address.File).Distinct() ?? []) jobs.OnDamaged(file);

            // If the recount failed or is outdated, the bucket is queued again.
            if (recount is null || archive.ChangeCount != changeCount || turn.IsDiskFull || !CanDropEntries(bucketNumber, SoleCopyTimeout))
                suspected.Add(bucketNumber);
            else if (recount.Unreadable.Count > 0) DropUnreadable(bucket, recount);
            if (!suspected.Contains(bucketNumber)) _soleCopySinceTicks.Remove(bucketNumber);
            if (recount is not null) OnTick();
        });
    }

    // Returns true if the bucket's unreadable entries may be dropped now. If they may be the only copy, the first call starts the timeout.
    private bool CanDropEntries(int bucket, TimeSpan timeout)
    {
        // The drop isn't logged. If earlier records were replayed over a checkpoint that includes the drop, they would restore the causal
        // context, which would hide the loss.
        if (store.History.IsCheckpointInProgress) return false;
        if (!LivePeerOwners(bucket).Any()) return false;
        if (IsReplicatedToPeer(bucket)) return true;
        // This may be the only copy, and the failure may be transient. But the wait must end, because an owner that is missing the bucket
        // waits for it.
        _soleCopySinceTicks.TryAdd(bucket, turn.Now.Ticks);
        return turn.Now.Since(_soleCopySinceTicks[bucket]) >= timeout;
    }

    private IEnumerable<NodeId> LivePeerOwners(int bucket) =>
        turn.Placement.Map.HomeOwners(bucket).ToArray().Where(owner => owner != turn.Self && !turn.Placement.IsDown(owner));

    private bool IsReplicatedToPeer(int bucket) =>
        LivePeerOwners(bucket).Any(owner => replicator.Acks.IsReplicatedTo(owner, bucket, store.Find(bucket)?.Archive?.Version ?? 0));

    private void DropUnreadable(Bucket bucket, RecountResult recount)
    {
        // A loaded entry isn't lost. It is unarchived, and the bucket is recounted.
        if (recount.Unreadable.Any(bucket.IsLoaded))
        {
            bucket.Unarchive(recount.Unreadable.Contains);
            store.History.SuspectedBuckets.Add(bucket.Number);
            return;
        }

        var notice = new HistoryLost(bucket.Number, recount.Unreadable.Count) { MayBeOnlyCopy = !IsReplicatedToPeer(bucket.Number) };
        bucket.DropUnreadableEntries(recount.Unreadable, recount.Totals);
        LostCount += recount.Unreadable.Count;
        turn.Outbox.Notify(notice);
        replicator.ResyncBucket(bucket);
    }
}

/// <summary>
/// Reads all archive entries of a bucket. The totals of an unreadable entry aren't known, so the bucket's new totals must be added up from
/// the readable entries.
/// </summary>
internal sealed record RecountJob(IReadOnlyList<ArchiveAddress> Addresses) : HistoryJob<RecountResult>
{
    public override HistoryLane Lane => HistoryLane.Upkeep;

    protected override RecountResult Execute(HistoryDisk disk) => RecountResult.Of(Addresses, disk);
}

/// <summary>The totals of a bucket's readable archive entries, and the addresses of the unreadable ones.</summary>
internal sealed record RecountResult(ArchiveTotals Totals, HashSet<ArchiveAddress> Unreadable)
{
    public static RecountResult Of(IReadOnlyList<ArchiveAddress> addresses, HistoryDisk disk)
    {
        var recount = new RecountResult(new ArchiveTotals(), []);
        foreach (var address in addresses.OrderBy(static address => (address.File.Number, address.Ordinal)))
        {
            if (disk.ReadOutline(address) is { } outline) recount.Totals.Add(outline.Totals);
            else recount.Unreadable.Add(address);
        }

        return recount;
    }
}
