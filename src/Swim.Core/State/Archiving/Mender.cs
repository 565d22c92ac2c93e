using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Sealing;

/// <summary>
/// Gives up packs that cannot be read, so that repair brings them from the other owners. Without another owner that is up it leaves them in
/// the index: their workflows then count as unreadable, not as unknown, and keep their keys.
/// </summary>
internal sealed class Mender(ReplicaCall call, CellStore store, Replicator replicator, HistoryJobs jobs)
{
    private readonly Dictionary<int, long> _doubtedSinceTicks = [];
    private readonly CorruptFiles _corrupt = new(store, jobs);
    private bool _isBusy;

    /// <summary>How many packs were given up since the start.</summary>
    public long LostCount { get; private set; }

    // A bad checksum does not pass. The short wait lets the other owners say what they have.
    private TimeSpan Patience => replicator.Loads.Options.Patience / (_corrupt.ExplainAllDamage ? 60 : 1);

    // A node whose stamps are refused is not ready until it is restamped, and restamping needs whole files.
    private bool MayWork => replicator.Readiness.IsReady || replicator.Clock.AreStampsRefused;

    /// <summary>Time has passed.</summary>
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
            if (counted is null || part.Changes != changes || call.IsDiskFull || !MayGiveUp(number, Patience)) suspected.Add(number);
            else if (counted.Unreadable.Count > 0) GiveUp(bucket, counted);
            if (!suspected.Contains(number)) _doubtedSinceTicks.Remove(number);
            if (counted is not null) Tend();
        });
    }

    private bool MayGiveUp(int bucket, TimeSpan patience)
    {
        // The loss is not in the log. Records from before it, replayed over a checkpoint from after it, would bring the context back.
        if (store.History.IsCheckpointUnderWay) return false;
        if (!OthersUp(bucket).Any()) return false;
        if (IsWithAnother(bucket)) return true;
        // This may be the only copy, and the failure may pass. But an owner that lacks the bucket waits for its end.
        _doubtedSinceTicks.TryAdd(bucket, call.Now.Ticks);
        return call.Now.Since(_doubtedSinceTicks[bucket]) >= patience;
    }

    private IEnumerable<NodeId> OthersUp(int bucket) =>
        call.Placement.Map.HomeOwners(bucket).ToArray().Where(owner => owner != call.Self && !call.Placement.IsDown(owner));

    private bool IsWithAnother(int bucket) =>
        OthersUp(bucket).Any(owner => replicator.Acks.IsReplicatedTo(owner, bucket, store.Find(bucket)?.Sealed?.Version ?? 0));

    private void GiveUp(Bucket bucket, Counted counted)
    {
        // What is in memory is not lost.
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

/// <summary>Reads all packs of a bucket. What an unreadable one held is known only by adding up the others.</summary>
internal sealed record Recount(IReadOnlyList<PackAddress> Addresses) : HistoryJob<Counted>
{
    public override HistoryLane Lane => HistoryLane.Upkeep;

    protected override Counted Work(HistoryDisk disk) => Counted.Of(Addresses, disk);
}

/// <summary>The sums of the packs that can be read, and the others.</summary>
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
