using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Collection;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Sealing;

/// <summary>
/// Brings expired workflows and tombstones from history files to the garbage collector, which examines only what is in memory. It searches
/// each file's summary rows for archive entries that may have expired, and loads those entries a few at a time. The collector then decides
/// as it does for any other workflow.
/// </summary>
internal sealed class Expiry(ReplicaCall call, CellStore store, GarbageCollector collector, HistoryJobs jobs, PackLoads loads)
{
    private const int PacksAtOnce = 1_024;

    private readonly Queue<HistoryFile> _files = [];
    private readonly Queue<PackAddress> _due = [];
    private OwnBuckets? _buckets;
    private long _roundTicks;
    private bool _isBusy;

    /// <summary>Starts the next step of the current round, unless a job or the collector is still busy with the previous step.</summary>
    public void Tend()
    {
        if (_isBusy || collector.IsHastened || store.System.Pause.IsOn) return;
        if (_due.Count > 0) LoadDue();
        else if (_files.Count > 0) SearchNextFile();
        else if (call.Now.Ticks >= _roundTicks) BeginRound();
    }

    private void BeginRound()
    {
        // Nothing can expire until the horizon is known, which requires a repair with every member. After startup, that takes only seconds.
        if (store.History.All.Count == 0 || collector.Horizon.Value == default) return;
        _roundTicks = call.Now.After(collector.RoundTime);
        foreach (var file in store.History.All) _files.Enqueue(file);
    }

    private void SearchNextFile()
    {
        var limits = new DueLimits(collector.Horizon.SlowestMs, collector.Horizon.Value.PhysicalMs, call.Settings.Forgetting);
        while (_files.TryDequeue(out var file))
        {
            if (file is not { AliveCount: > 0, Table: { } table } || !limits.MayHaveDue(table)) continue;
            var (_, planned, owned) = BucketsNow();
            _isBusy = true;
            jobs.Start(new FindDue(file.Snapshot(), limits, planned, owned), due =>
            {
                _isBusy = false;
                foreach (var address in due ?? []) _due.Enqueue(address);
            });
            return;
        }
    }

    private void LoadDue()
    {
        _isBusy = true;
        var job = new ReadPacks([.. _due.Take(PacksAtOnce)], 4L * loads.Options.StepBytes);
        loads.LoadInBackground(() => job, read =>
        {
            _isBusy = false;
            for (var left = read?.Count ?? job.Addresses.Count; left > 0; left--) collector.Hasten(_due.Dequeue().Bucket);
        });
    }

    private OwnBuckets BucketsNow()
    {
        if (_buckets?.Placement == call.Placement) return _buckets;

        var planned = BucketsWhere(bucket => call.Placement.PlannerOf(bucket, call.Settings.Level) == call.Self);
        var owned = BucketsWhere(bucket => call.Placement.Map.IsHomeOwner(bucket, call.Self));
        return _buckets = new OwnBuckets(call.Placement, planned, owned);
    }

    private static BucketSet BucketsWhere(Func<int, bool> holds)
    {
        var set = new BucketSet();
        foreach (var bucket in Enumerable.Range(0, Buckets.Count).Where(holds)) set.Add(bucket);
        return set;
    }

    /// <summary>The buckets that this node plans and owns, cached for one <c>Placement</c>.</summary>
    private sealed record OwnBuckets(Placement Placement, BucketSet Planned, BucketSet Owned);
}
