using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Brings expired workflows and tombstones from history files to the garbage collector, which examines only what is in memory. It searches
/// each file's summary rows for archive entries that may have expired, and loads those entries a few at a time. The collector then decides
/// as it does for any other workflow. Kept workflows are loaded only for <c>CellReissuer</c>.
/// </summary>
internal sealed class ArchiveExpirer(
    TurnContext turn, CellStore store, GarbageCollector collector, HistoryJobRunner jobs, ArchiveLoader loader)
{
    private const int EntriesPerBatch = 1_024;

    private readonly Queue<HistoryFile> _filesToSearch = [];
    private readonly Queue<ArchiveAddress> _expiredEntries = [];
    private readonly Queue<ulong> _placesToLoad = [];

    // A round searches every file once. `_isBusy` is true while a search or a load is running.
    private LocalBuckets? _localBuckets;
    private long _nextRoundTicks;
    private bool _isBusy;

    // The buckets whose kept workflows this round loads.
    private BucketSet _crowded = new();
    private TimeSpan _reissueDelay;
    private long _nextReissueTicks;

    /// <summary>Starts the next step of the current round, unless a job or the collector is still busy with the previous step.</summary>
    public void OnTick()
    {
        if (_isBusy || collector.HasExpeditedBuckets || store.System.Pause.IsPaused) return;
        if (_expiredEntries.Count > 0) LoadExpired();
        else if (_placesToLoad.TryDequeue(out var place)) LoadAllAt(place);
        else if (_filesToSearch.Count > 0) SearchNextFile();
        else if (turn.Now.Ticks >= _nextRoundTicks) BeginRound();
    }

    private void BeginRound()
    {
        // Nothing can expire until the horizon is known, which is the time up to which this node has received every member's writes. That
        // requires a repair with every member, which takes only seconds after startup.
        if (store.History.All.Count == 0 || collector.Horizon.Value == default) return;
        _nextRoundTicks = turn.Now.After(collector.RoundTime);
        _crowded = turn.Now.Ticks >= _nextReissueTicks ? TakeCrowdedBuckets() : new();
        foreach (var file in store.History.All) _filesToSearch.Enqueue(file);
        foreach (var place in collector.TakePlacesToLoad()) _placesToLoad.Enqueue(place);
    }

    // A bucket can stay crowded because of newer work, so its kept workflows are loaded less and less often.
    private BucketSet TakeCrowdedBuckets()
    {
        var crowded = BucketSet.Where(number => store.Find(number) is { } bucket && collector.Reissuer.IsNeededIn(bucket));
        var delay = Math.Min((2 * _reissueDelay.Ticks) + collector.RoundTime.Ticks, turn.Settings.Forgetting.Grace.Ticks);
        _reissueDelay = new TimeSpan(crowded.IsEmpty ? 0 : delay);
        _nextReissueTicks = turn.Now.After(_reissueDelay);
        return crowded;
    }

    // If the load fails, the collector asks for the place again when it next sees the tombstone.
    private void LoadAllAt(ulong place) => _isBusy = loader.TryLoad([place], bytes: 0, _ =>
    {
        _isBusy = false;
        collector.Expedite(Buckets.BucketOf(place));
    });

    private void SearchNextFile()
    {
        var thresholds = new ExpiryThresholds(collector.Horizon.SlowestMs, collector.Horizon.Value.PhysicalMs, turn.Settings.Forgetting);
        while (_filesToSearch.TryDequeue(out var file))
        {
            if (file is not { LiveCount: > 0, Table: { } table } || (_crowded.IsEmpty && !thresholds.MayHaveExpired(table))) continue;
            var (_, planned, owned) = GetLocalBuckets();
            _isBusy = true;
            jobs.Start(new FindExpiredJob(file.Snapshot(), thresholds, planned, owned, _crowded), expired =>
            {
                _isBusy = false;
                foreach (var address in expired ?? []) _expiredEntries.Enqueue(address);
            });
            return;
        }
    }

    private void LoadExpired()
    {
        _isBusy = true;
        var job = new ReadArchiveEntries([.. _expiredEntries.Take(EntriesPerBatch)], 4L * loader.Options.StepBytes);
        loader.LoadInBackground(() => job, read =>
        {
            _isBusy = false;

            // The job may stop early at its size limit, so only the entries that it has processed leave the queue. If it failed, the whole
            // batch is skipped. Expediting makes the collector visit the bucket while the entries are still loaded.
            for (var remaining = read?.Count ?? job.Addresses.Count; remaining > 0; remaining--)
                collector.Expedite(_expiredEntries.Dequeue().Bucket);
        });
    }

    private LocalBuckets GetLocalBuckets()
    {
        if (_localBuckets?.Placement == turn.Placement) return _localBuckets;

        var planned = BucketSet.Where(turn.Placement.Plans);
        var owned = BucketSet.Where(bucket => turn.Placement.Map.IsHomeOwner(bucket, turn.Self));
        return _localBuckets = new LocalBuckets(turn.Placement, planned, owned);
    }

    /// <summary>
    /// The buckets for which this node is the planner, and those of which it is a home owner, cached for one <c>Placement</c>.
    /// </summary>
    private sealed record LocalBuckets(PlacementView Placement, BucketSet Planned, BucketSet Owned);
}
