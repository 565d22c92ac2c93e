using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Sealing;

/// <summary>
/// Repairs damaged history files by dropping the archive entries (archived workflow trees) that can't be read, so that repair copies them
/// from the other owners. If no other owner is up, the entries stay in the index. Their workflows then count as unreadable instead of
/// unknown, and keep their keys.
/// </summary>
internal sealed class Mender(ReplicaCall call, CellStore store, Replicator replicator, HistoryJobs jobs)
{
    // For each bucket, since when this node may have had the only copy of its unreadable entries.
    private readonly Dictionary<int, long> _doubtedSinceTicks = [];
    private readonly CorruptFiles _corrupt = new(store, jobs);
    private bool _isBusy;

    /// <summary>The number of entries that have been dropped since startup.</summary>
    public long LostCount { get; private set; }

    // A bad checksum is permanent, so the wait is then only long enough for the other owners to report what they have.
    private TimeSpan Patience => replicator.Loads.Options.Patience / (_corrupt.ExplainAllDamage ? 60 : 1);

    // A node whose timestamps are rejected isn't ready until it has been restamped, and restamping needs intact files.
    private bool MayWork => replicator.Readiness.IsReady || replicator.Clock.AreStampsRefused;

    /// <summary>Starts recounting the next bucket that has unreadable entries and may drop them.</summary>
    public void Tend()
    {
        var suspected = store.History.SuspectedBuckets;
        if (_isBusy || suspected.Count == 0 || call.IsDiskFull || !MayWork) return;
        if (_doubtedSinceTicks.Count > 0) _corrupt.Tend();
        var patience = Patience;
        var number = suspected.FirstOrDefault(bucket => MayGiveUp(bucket, patience), -1);
        if (!suspected.Remove(number) || store.Find(number) is not { Sealed: { } part } bucket) return;
        _isBusy = true;
        var changes = part.Changes;
        jobs.Start(new Recount([.. part.All]), counted =>
        {
            _isBusy = false;
            if (store.Find(number) != bucket) return;
            foreach (var file in counted?.Unreadable.Select(static address => address.File).Distinct() ?? []) jobs.OnDamaged(file);

            // If the recount failed or is outdated, the bucket is queued again.
            if (counted is null || part.Changes != changes || call.IsDiskFull || !MayGiveUp(number, Patience)) suspected.Add(number);
            else if (counted.Unreadable.Count > 0) GiveUp(bucket, counted);
            if (!suspected.Contains(number)) _doubtedSinceTicks.Remove(number);
            if (counted is not null) Tend();
        });
    }

    private bool MayGiveUp(int bucket, TimeSpan patience)
    {
        // The drop isn't logged. If earlier records were replayed over a checkpoint that includes the drop, they would restore the causal
        // context, which would hide the loss.
        if (store.History.IsCheckpointUnderWay) return false;
        if (!OthersUp(bucket).Any()) return false;
        if (IsWithAnother(bucket)) return true;
        // This may be the only copy, and the failure may be transient. But the wait must end, because an owner that is missing the bucket
        // waits for it.
        _doubtedSinceTicks.TryAdd(bucket, call.Now.Ticks);
        return call.Now.Since(_doubtedSinceTicks[bucket]) >= patience;
    }

    private IEnumerable<NodeId> OthersUp(int bucket) =>
        call.Placement.Map.HomeOwners(bucket).ToArray().Where(owner => owner != call.Self && !call.Placement.IsDown(owner));

    private bool IsWithAnother(int bucket) =>
        OthersUp(bucket).Any(owner => replicator.Acks.IsReplicatedTo(owner, bucket, store.Find(bucket)?.Sealed?.Version ?? 0));

    private void GiveUp(Bucket bucket, Counted counted)
    {
        // A loaded entry isn't lost. It is unarchived, and the bucket is recounted.
        if (counted.Unreadable.Any(bucket.IsLoaded))
        {
            bucket.Thaw(counted.Unreadable.Contains);
            store.History.SuspectedBuckets.Add(bucket.Number);
            return;
        }

        var lost = new HistoryLost(bucket.Number, counted.Unreadable.Count) { MayBeOnlyCopy = !IsWithAnother(bucket.Number) };
        bucket.LosePacks(counted.Unreadable, counted.Sums);
        LostCount += counted.Unreadable.Count;
        call.Outbox.Notify(lost);
        replicator.CopyAgain(bucket);
    }
}

/// <summary>
/// Reads all archive entries of a bucket. The totals of an unreadable entry aren't known, so the bucket's new totals must be added up from
/// the readable entries.
/// </summary>
internal sealed record Recount(IReadOnlyList<PackAddress> Addresses) : HistoryJob<Counted>
{
    public override HistoryLane Lane => HistoryLane.Upkeep;

    protected override Counted Work(HistoryDisk disk) => Counted.Of(Addresses, disk);
}

/// <summary>The totals of a bucket's readable archive entries, and the addresses of the unreadable ones.</summary>
internal sealed record Counted(PackSums Sums, HashSet<PackAddress> Unreadable)
{
    public static Counted Of(IReadOnlyList<PackAddress> addresses, HistoryDisk disk)
    {
        var counted = new Counted(new PackSums(), []);
        foreach (var address in addresses.OrderBy(static address => (address.File.Number, address.Ordinal)))
        {
            if (disk.ReadOutline(address) is { } outline) counted.Sums.Add(outline.Sums);
            else counted.Unreadable.Add(address);
        }

        return counted;
    }
}
