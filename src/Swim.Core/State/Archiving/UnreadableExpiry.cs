using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Replication;
using Swim.Core.Replication.Collection;

namespace Swim.Core.Sealing;

/// <summary>
/// Drops the packs that their only owner cannot read, at the time when their tombstones would have been dropped. The collector cannot do
/// that, since it needs their cells. All unreadable packs of a bucket go together, because the sums of a single one are not known.
/// </summary>
internal sealed class UnreadableExpiry(ReplicaCall call, CellStore store, Replicator replicator)
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    // A bucket is read again when the horizon has passed this time.
    private readonly Dictionary<int, long> _recountMs = [];
    private readonly HashSet<HistoryFile> _told = [];
    private long _lookTicks;
    private bool _isBusy;

    private Horizon Horizon => replicator.Collector.Horizon;

    private bool MayWork => replicator.Readiness.IsReady && !call.IsDiskFull && !store.System.Pause.IsOn;

    /// <summary>Time has passed.</summary>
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
        else if (unreadable.Any(bucket.IsLoaded)) bucket.Thaw(unreadable.Contains);
        else if (found.ExpiryMs < Horizon.Value.PhysicalMs) Drop(bucket, found.Counted);
        else Keep(bucket, found);
    }

    // The failure may pass, so the bucket is read again as often as a file is checked.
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

    // The low-water mark rises as it does with a tombstone, so that no old copy of these workflows is accepted again.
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
