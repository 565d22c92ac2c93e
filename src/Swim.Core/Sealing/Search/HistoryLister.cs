using Swim.Core.Api;
using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Sealing.Search;

/// <summary>
/// Joins what is in memory with what is sealed, for lists and overviews. Both are taken as of one moment. Each method gives the page, or
/// null and calls <c>later</c>: with the page, or with null where the files could not be searched.
/// </summary>
internal sealed class HistoryLister(
    ReplicaCall call, CellStore store, WorkflowLister lister, Overviews overviews, HistoryJobs jobs, PackLoads loads)
{
    // More would not be done before their askers have given up.
    private const int SearchesMax = 16;

    // For the beginning of an ID that so few packs share, reading them is quicker than a search.
    private const int PacksMax = 256;

    private static readonly TimeSpan LifePerRow = TimeSpan.FromMicroseconds(3);

    private int _searches;

    public PageReply? List(ListCommand list, BucketSet served, BucketSet missing, Action<PageReply?> later)
    {
        var isSearched = store.History.HasAlive && SearchFiles.SectionsFor(list).Length > 0;
        if (isSearched && PacksFor(list, served) is { } packs)
        {
            if (packs.TrueForAll(pack => store.Find(pack.Bucket)!.IsLoaded(pack))) return lister.List(list, served, missing);
            return loads.TryLoad(packs, 0, isRead => ListAgain(isRead && IsServed(packs[0].Bucket))) ? null : Missing(list);
        }

        var held = lister.List(list, served, missing);
        if (!isSearched) return held;
        var job = new SearchFiles(list, served, store.History.Snapshot());
        var isUnderWay = TrySearch(job, searched => later(searched?.Workflows is { } found ? Joined(list, held, found) : null));
        return isUnderWay ? null : Missing(list);

        void ListAgain(bool canList)
        {
            if (!canList) later(null);
            else if (List(list, served, missing, later) is { } page) later(page);
        }
    }

    public PageReply? Count(OverviewCommand overview, BucketSet served, BucketSet missing, Action<PageReply?> later)
    {
        if (overviews.Find(overview.Namespace, served) is { } kept) return new Overview([kept], false, missing);
        if (_searches >= SearchesMax) return Missing(overview);
        var (tally, life) = overviews.Count(overview.Namespace, served);
        if (!store.History.HasAlive) return Keep(life);
        var job = new CountFiles(overview.Namespace, served, store.History.Snapshot(), tally);
        TrySearch(job, counted => later(counted?.Rows is { } rows ? Keep(life + (rows * LifePerRow)) : null));
        return null;

        Overview Keep(TimeSpan time) => new([overviews.Keep(overview.Namespace, served, tally, time)], false, missing);
    }

    private static PageReply Missing(PageCommand command) => command.PageOf([], false, command.Buckets);

    private static Listed Joined(ListCommand list, Listed held, IReadOnlyList<WorkflowSummary> found)
    {
        var all = held.Workflows.Concat(found).DistinctBy(static one => one.Place).OrderBy(static one => one.Place).ToList();
        return new Listed([.. all.Take(list.Limit)], held.HasMore || all.Count > list.Limit, held.Missing);
    }

    private bool IsServed(int bucket) => call.Placement.Acts(bucket) && call.MayTell(bucket);

    // Null where a search is needed.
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
        if (_searches >= SearchesMax) return false;
        _searches++;
        jobs.Start(job, result =>
        {
            _searches--;
            then(result);
        });
        return true;
    }
}
