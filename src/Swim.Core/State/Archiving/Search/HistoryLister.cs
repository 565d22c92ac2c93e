using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Serves lists and overviews by combining the workflows in memory with those archived in history files. Both are captured at the same
/// moment, so that no workflow is missed or counted twice.
/// </summary>
/// <remarks>
/// <c>List</c> and <c>Count</c> either return the page at once, or return null and invoke their callback later. The callback receives the
/// page, or null if the files couldn't be searched. <c>served</c> holds the buckets for which this node answers, and <c>missing</c> holds
/// those that it reports as unavailable.
/// </remarks>
internal sealed class HistoryLister(
    TurnContext turn, CellStore store, WorkflowLister lister, OverviewCache overviews, RunScanner scans, HistoryJobRunner jobs,
    ArchiveLoader loader, Func<DormantConcernFinder> createConcernFinder)
{
    private const int QueuedSearchesMax = 64;

    // If an ID prefix matches no more than this many archive entries, loading them is faster than a search.
    private const int DirectLoadEntriesMax = 16;

    // One request of a text search examines these multiples of `WorkflowsPerStep`: workflows in memory, and blocks of archived rows.
    private const int CandidatesFactor = 32, BlocksFactor = 4;

    // An overview that was expensive to compute is cached longer.
    private static readonly TimeSpan CacheTimePerRow = TimeSpan.FromMicroseconds(3);

    // Only one search runs at a time. Each queued callback is told whether its caller is still waiting.
    private readonly Queue<(long UntilTicks, Action<bool> Begin)> _queuedSearches = [];
    private bool _isSearching;

    public PageReply? List(ListCommand list, BucketSet served, BucketSet missing, Action<PageReply?> onCompleted)
    {
        if (list.Text.Length > 0) return SearchText(list, served, missing, turn.Now.After(turn.Settings.ListTimeout), onCompleted);

        // A narrow ID prefix is answered by loading its few archive entries into memory, and then listing again.
        if (NeedsFiles(list) && EntriesForIdPrefix(list, served) is { } entries)
        {
            if (entries.TrueForAll(entry => store.Find(entry.Bucket)!.IsLoaded(entry))) return lister.ListById(list, served, missing);
            return loader.TryLoad(entries, 0, wereReadable => ListAgain(wereReadable && IsServed(entries[0].Bucket)))
                ? null
                : AllMissingPage(list);
        }

        if (lister.ListById(list, served, missing) is { } byId)
            return WithArchived(list, served, byId, SnapshotFilesFor(list), onCompleted);
        var scan = lister.BeginPage(list, served, missing);

        // A scan that doesn't finish in its first step is discarded, and is queued to start again as a scan over several turns.
        if (scans.TryCompleteNow(scan, list.After)) return WithArchived(list, served, scan.Result, SnapshotFilesFor(list), onCompleted);
        return TryQueue(served, onCompleted, BeginLongScan) ? null : AllMissingPage(list);

        RunScanner.LongScan BeginLongScan()
        {
            var (page, files) = (lister.BeginPage(list, served, missing), SnapshotFilesFor(list));
            return new(page, list.After,
                isComplete => Finish(isComplete, served, onCompleted, () => WithArchived(list, served, page.Result, files, onCompleted)))
            {
                UntilTicks = turn.Now.After(turn.Settings.ListTimeout),
            };
        }

        void ListAgain(bool canList)
        {
            if (!canList) onCompleted(null);
            else if (List(list, served, missing, onCompleted) is { } page) onCompleted(page);
        }
    }

    public PageReply? Count(OverviewCommand overview, BucketSet served, BucketSet missing, Action<PageReply?> onCompleted)
    {
        if (overviews.Find(overview, served) is { } cached) return new Overview([cached], false, missing);
        if (_queuedSearches.Count >= QueuedSearchesMax) return AllMissingPage(overview);
        if (overview.Labels is not null && store.History.IsFileMissing) return AllMissingPage(overview);
        var scan = overviews.BeginScan(overview, served);
        if (scans.TryCompleteNow(scan, ListPlace.Start)) return AddArchived(scan, SnapshotFiles());
        return TryQueue(served, onCompleted, BeginLongScan) ? null : AllMissingPage(overview);

        RunScanner.LongScan? BeginLongScan()
        {
            // Another dashboard may have requested the same overview while this request was queued.
            if (overviews.Find(overview, served) is { } cachedMeanwhile)
            {
                onCompleted(new Overview([cachedMeanwhile], false, missing));
                return null;
            }

            var (count, files) = (overviews.BeginScan(overview, served), SnapshotFiles());
            return new(count, ListPlace.Start, isComplete => Finish(isComplete, served, onCompleted, () => AddArchived(count, files)));
        }

        // Only the files that have changed since the previous count are read.
        PageReply? AddArchived(CountScan count, List<FileSnapshot>? files)
        {
            var (known, changed) = (count.Cache.Files, new List<FileSnapshot>());
            var cluster = ClusterFor(files);
            count.Cache.Files = [];
            foreach (var file in files ?? [])
            {
                if (known.TryGetValue(file.File, out var counted) && counted.IsValidFor(file, cluster)) AddFile(count, counted);
                else changed.Add(file);
            }

            if (changed.Count == 0) return CacheOverview(count, 0);
            var job = new ArchiveCountJob(overview, served, changed, store.System.Marks.Current, count.Tally) { Cluster = cluster };
            return TrySearch(job, OnCounted) ? null : AllMissingPage(overview);

            void OnCounted(ArchiveCountResult? result)
            {
                foreach (var counted in result?.Tallies ?? []) AddFile(count, counted);
                onCompleted(result?.Rows is { } rows ? CacheOverview(count, rows) : null);
            }
        }

        Overview CacheOverview(CountScan count, long rows) =>
            new([overviews.Add(overview, served, count.Tally, count.Lifetime + (rows * CacheTimePerRow))], false, missing);

        static void AddFile(CountScan count, FileTally counted)
        {
            count.Cache.Files[counted.Snapshot.File] = counted;
            count.Tally.Add(counted.Tally);
        }
    }

    // Each request does a limited amount of work and reports how far it got. A search of any size therefore never times out, lets other
    // lists run between its requests, and leaves nothing to clean up when its caller stops asking.
    private PageReply? SearchText(ListCommand list, BucketSet served, BucketSet missing, long untilTicks, Action<PageReply?> onCompleted)
    {
        var slice = new SearchSlice(lister, list, served, turn.Settings.WorkflowsPerStep * CandidatesFactor);
        ListPlace? memoryEnd = scans.TryCompleteNow(slice, list.After) && !slice.IsFull ? null : slice.Last;
        var archive = CreateSearch(list, served, SnapshotFilesFor(list) ?? []);
        var job = new TextSearchJob(archive, slice.Candidates, memoryEnd, turn.Settings.WorkflowsPerStep * BlocksFactor);
        return TrySearch(job, OnSearched) ? null : AllMissingPage(list);

        void OnSearched(TextSearchResult? result)
        {
            if (result is null || turn.Now.Ticks >= untilTicks || !served.Members.All(IsServed))
            {
                onCompleted(null);
            }
            else if (slice.PageOf(result.Matches, missing) is { } inMemory)
            {
                var merged = MergeResults(list, served, inMemory, result.Archived);
                onCompleted(merged is null ? null : list.PageUpTo(result.End, merged.Workflows, merged.HasMore, merged.Missing));
            }
            // A match may have moved to a file that the job didn't know, so the request starts again.
            else if (SearchText(list, served, missing, untilTicks, onCompleted) is { } page)
            {
                onCompleted(page);
            }
        }
    }

    private List<FileSnapshot>? SnapshotFiles() => store.History.HasLiveEntries ? store.History.Snapshot() : null;

    private List<FileSnapshot>? SnapshotFilesFor(ListCommand list) => NeedsFiles(list) ? SnapshotFiles() : null;

    // A missing file may have had dormant runs.
    private bool NeedsFiles(ListCommand list) => store.History.HasLiveEntries && ArchiveSearchJob.SectionsFor(list) switch
    {
        [] => false,
        [SectionKind.Open] => store.History.DormantFiles.Any() || (store.History.IsFileMissing && loader.Options.Dormancy is not null),
        _ => true,
    };

    private DormantConcernFinder? ClusterFor(List<FileSnapshot>? files) =>
        files?.Exists(static file => file.File.IsDormant) == true ? createConcernFinder() : null;

    private ArchiveSearchJob CreateSearch(ListCommand list, BucketSet served, List<FileSnapshot> files) =>
        new(list, served, files, store.System.Marks.Current) { Cluster = ClusterFor(files) };

    private PageReply? WithArchived(
        ListCommand list, BucketSet served, Listed inMemory, List<FileSnapshot>? files, Action<PageReply?> onCompleted)
    {
        if (files is null) return inMemory;
        var job = CreateSearch(list, served, files);
        return TrySearch(job, searchResult => onCompleted(searchResult is null ? null : MergeResults(list, served, inMemory, searchResult)))
            ? null
            : AllMissingPage(list);
    }

    private bool TryQueue(BucketSet served, Action<PageReply?> onCompleted, Func<RunScanner.LongScan?> begin) => scans.TryQueue(isCallerWaiting =>
    {
        if (isCallerWaiting && served.Members.All(IsServed)) return begin();
        onCompleted(null);
        return null;
    });

    // A bucket that was handed off during the scan would be missing from the result, so the request fails instead.
    private void Finish(bool isComplete, BucketSet served, Action<PageReply?> onCompleted, Func<PageReply?> result)
    {
        if (!isComplete || !served.Members.All(IsServed)) onCompleted(null);
        else if (result() is { } page) onCompleted(page);
    }

    // Returns an empty page that reports all requested buckets as missing.
    private static PageReply AllMissingPage(PageCommand command) => command.PageOf([], false, command.Buckets);

    // Merges the two results. Whatever could be read is returned, and the buckets of unreadable files are reported as missing.
    private Listed? MergeResults(ListCommand list, BucketSet served, Listed inMemory, ArchiveSearchResult searchResult)
    {
        foreach (var file in searchResult.DamagedFiles) jobs.OnDamaged(file);
        if (searchResult.Workflows is not { } archived) return null;
        var (missing, isFileMissing) = (inMemory.Missing.Clone(), store.History.IsFileMissing);
        var unreadable = isFileMissing
            ? served.Members
            : searchResult.DamagedFiles.SelectMany(file => served.Members.Where(bucket => file.Table!.Buckets.Contains(bucket)));
        foreach (var bucket in unreadable) missing.Add(bucket);

        // A summary's `Place` is its position in the list, which is unique for each workflow.
        var all = inMemory.Workflows.Concat(archived).DistinctBy(static workflow => workflow.Place);
        var merged = (list.IsByDueTime ? all.OrderBy(DuePlace.Of) : all.OrderBy(static workflow => workflow.Place)).ToList();
        return new Listed([.. merged.Take(list.Limit)], inMemory.HasMore || (merged.Count > list.Limit && !list.IsByDueTime), missing);
    }

    private bool IsServed(int bucket) => turn.Placement.Acts(bucket) && turn.MayServeReads(bucket);

    // Returns the archive entries that can match the list's ID prefix, or null if the files must be searched instead.
    private List<ArchiveAddress>? EntriesForIdPrefix(ListCommand list, BucketSet served)
    {
        if (ListFilter.PlacesOf(list.IdPrefix) is not var (first, last)) return null;
        var bucket = Buckets.BucketOf(first);
        if (!served.Contains(bucket) || store.Find(bucket)?.Archive is not { } archive) return [];
        var entries = archive.EntriesBetween(first, last).Take(DirectLoadEntriesMax + 1).ToList();
        return entries.Count <= DirectLoadEntriesMax ? entries : null;
    }

    private bool TrySearch<T>(HistoryJob<T> job, Action<T?> onResult)
        where T : class
    {
        if (_queuedSearches.Count >= QueuedSearchesMax) return false;
        _queuedSearches.Enqueue((turn.Now.After(turn.Settings.ListTimeout), Begin));
        StartNextSearch();
        return true;

        void Begin(bool isCallerWaiting)
        {
            _isSearching = isCallerWaiting;
            if (isCallerWaiting) jobs.Start(job, End);
            else onResult(null);
        }

        void End(T? result)
        {
            _isSearching = false;
            onResult(result);
            StartNextSearch();
        }
    }

    private void StartNextSearch()
    {
        while (!_isSearching && _queuedSearches.TryDequeue(out var next)) next.Begin(turn.Now.Ticks < next.UntilTicks);
    }
}
