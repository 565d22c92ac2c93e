using Swim.Core.Api;
using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Sealing.Search;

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
    ReplicaCall call, CellStore store, WorkflowLister lister, Overviews overviews, RunScans scans, HistoryJobs jobs, PackLoads loads)
{
    private const int WaitingMax = 64;

    // If an ID prefix matches no more than this many archive entries, loading them is faster than a search.
    private const int PacksMax = 16;

    // An overview that was expensive to compute is cached longer.
    private static readonly TimeSpan LifePerRow = TimeSpan.FromMicroseconds(3);

    // Only one search runs at a time. Each queued callback is told whether its caller is still waiting.
    private readonly Queue<(long UntilTicks, Action<bool> Begin)> _waiting = [];
    private bool _isSearching;

    public PageReply? List(ListCommand list, BucketSet served, BucketSet missing, Action<PageReply?> later)
    {
        var isSearched = store.History.HasAlive && SearchFiles.SectionsFor(list).Length > 0;
        if (isSearched && PacksFor(list, served) is { } packs)
        {
            if (packs.TrueForAll(pack => store.Find(pack.Bucket)!.IsLoaded(pack))) return lister.ListById(list, served, missing);
            return loads.TryLoad(packs, 0, isRead => ListAgain(isRead && IsServed(packs[0].Bucket))) ? null : Missing(list);
        }

        if (lister.ListById(list, served, missing) is { } byId) return WithSealed(list, served, byId, FilesFor(list), later);
        var first = lister.Begin(list, served, missing);
        if (scans.TryAtOnce(first, list.After)) return WithSealed(list, served, first.Result, FilesFor(list), later);
        return TryQueue(served, later, BeginLong) ? null : Missing(list);

        RunScans.LongScan BeginLong()
        {
            var (page, files) = (lister.Begin(list, served, missing), FilesFor(list));
            return new(page, list.After, isWhole => Finish(isWhole, served, later, () => WithSealed(list, served, page.Result, files, later)))
            {
                UntilTicks = call.Now.After(call.Settings.ListTimeout),
            };
        }

        void ListAgain(bool canList)
        {
            if (!canList) later(null);
            else if (List(list, served, missing, later) is { } page) later(page);
        }
    }

    public PageReply? Count(OverviewCommand overview, BucketSet served, BucketSet missing, Action<PageReply?> later)
    {
        if (overviews.Find(overview.Namespace, served) is { } kept) return new Overview([kept], false, missing);
        if (_waiting.Count >= WaitingMax) return Missing(overview);
        var first = overviews.Begin(overview.Namespace, served);
        if (scans.TryAtOnce(first, ListPlace.Start)) return AddSealed(first, FilesIfAny());
        return TryQueue(served, later, BeginLong) ? null : Missing(overview);

        RunScans.LongScan? BeginLong()
        {
            // Another dashboard may have requested the same overview while this request was queued.
            if (overviews.Find(overview.Namespace, served) is { } made)
            {
                later(new Overview([made], false, missing));
                return null;
            }

            var (count, files) = (overviews.Begin(overview.Namespace, served), FilesIfAny());
            return new(count, ListPlace.Start, isWhole => Finish(isWhole, served, later, () => AddSealed(count, files)));
        }

        PageReply? AddSealed(Overviews.Count count, List<FileSnapshot>? files)
        {
            if (files is null) return Keep(count, 0);
            var job = new CountFiles(overview.Namespace, served, files, count.Tally);
            return TrySearch(job, counted => later(counted?.Rows is { } rows ? Keep(count, rows) : null)) ? null : Missing(overview);
        }

        Overview Keep(Overviews.Count count, long rows) =>
            new([overviews.Keep(overview.Namespace, served, count.Tally, count.Life + (rows * LifePerRow))], false, missing);
    }

    private List<FileSnapshot>? FilesIfAny() => store.History.HasAlive ? store.History.Snapshot() : null;

    private List<FileSnapshot>? FilesFor(ListCommand list) => SearchFiles.SectionsFor(list).Length > 0 ? FilesIfAny() : null;

    private PageReply? WithSealed(ListCommand list, BucketSet served, Listed held, List<FileSnapshot>? files, Action<PageReply?> later)
    {
        if (files is null) return held;
        var job = new SearchFiles(list, served, files);
        return TrySearch(job, searched => later(searched is null ? null : Joined(list, served, held, searched))) ? null : Missing(list);
    }

    private bool TryQueue(BucketSet served, Action<PageReply?> later, Func<RunScans.LongScan?> begin) => scans.TryQueue(isAwaited =>
    {
        if (isAwaited && served.Members.All(IsServed)) return begin();
        later(null);
        return null;
    });

    // A bucket that was handed off during the scan would be missing from the result, so the request fails instead.
    private void Finish(bool isWhole, BucketSet served, Action<PageReply?> later, Func<PageReply?> result)
    {
        if (!isWhole || !served.Members.All(IsServed)) later(null);
        else if (result() is { } page) later(page);
    }

    // Returns an empty page that reports all requested buckets as missing.
    private static PageReply Missing(PageCommand command) => command.PageOf([], false, command.Buckets);

    // Merges the two results. Whatever could be read is returned, and the buckets of unreadable files are reported as missing.
    private Listed? Joined(ListCommand list, BucketSet served, Listed held, Searched searched)
    {
        foreach (var file in searched.Damaged) jobs.OnDamaged(file);
        if (searched.Workflows is not { } found) return null;
        var (missing, lacksFile) = (held.Missing.Clone(), store.History.LacksFile);
        foreach (var bucket in served.Members.Where(one => lacksFile || searched.Damaged.Any(file => file.Table!.Buckets.Contains(one))))
            missing.Add(bucket);
        var all = held.Workflows.Concat(found).DistinctBy(static one => one.Place).OrderBy(static one => one.Place).ToList();
        return new Listed([.. all.Take(list.Limit)], held.HasMore || all.Count > list.Limit, missing);
    }

    private bool IsServed(int bucket) => call.Placement.Acts(bucket) && call.MayTell(bucket);

    // Returns the archive entries that can match the list's ID prefix, or null if the files must be searched instead.
    private List<PackAddress>? PacksFor(ListCommand list, BucketSet served)
    {
        if (ListFilter.PlacesOf(list.IdPrefix) is not var (first, last)) return null;
        var bucket = Buckets.BucketOf(first);
        if (!served.Contains(bucket) || store.Find(bucket)?.Sealed is not { } part) return [];
        var packs = part.Between(first, last).Take(PacksMax + 1).ToList();
        return packs.Count <= PacksMax ? packs : null;
    }

    private bool TrySearch<T>(HistoryJob<T> job, Action<T?> then)
        where T : class
    {
        if (_waiting.Count >= WaitingMax) return false;
        _waiting.Enqueue((call.Now.After(call.Settings.ListTimeout), Begin));
        BeginNext();
        return true;

        void Begin(bool isAwaited)
        {
            _isSearching = isAwaited;
            if (isAwaited) jobs.Start(job, End);
            else then(null);
        }

        void End(T? result)
        {
            _isSearching = false;
            then(result);
            BeginNext();
        }
    }

    private void BeginNext()
    {
        while (!_isSearching && _waiting.TryDequeue(out var next)) next.Begin(call.Now.Ticks < next.UntilTicks);
    }
}
