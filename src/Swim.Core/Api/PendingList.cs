using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>
/// The state of one list request while <c>ListHandler</c> gathers its parts from the owners of the buckets. It holds the merged page so
/// far, the requests that are outstanding, and the buckets that still have to be requested.
/// </summary>
internal sealed class PendingList(long commandId, PageCommand list, long startTicks)
{
    private readonly SortedDictionary<long, PartRequest> _outstanding = [];
    private readonly int[] _triesByBucket = new int[Buckets.Count];
    private List<ListEntry> _page = [];
    private bool _hasMore;

    // The position up to which every owner that has replied has searched, or null if none of them has stopped early.
    private ListPlace? _searchedTo;

    public long CommandId => commandId;

    public PageCommand List => list;

    public long StartTicks => startTicks;

    /// <summary>The buckets that still have to be requested.</summary>
    public BucketSet Unrequested { get; private set; } = list.Buckets;

    public bool IsDone => Unrequested.IsEmpty && _outstanding.Count == 0;

    public IEnumerable<long> Requests => _outstanding.Keys;

    /// <summary>
    /// Assigns each unrequested bucket to an acting owner, moving on to the next owner each time that the bucket is retried. A bucket
    /// without an acting owner stays unrequested.
    /// </summary>
    public SortedDictionary<NodeId, BucketSet> AssignToOwners(PlacementView placement)
    {
        var bucketsByOwner = new SortedDictionary<NodeId, BucketSet>();
        var ownerless = new BucketSet();
        foreach (var bucket in Unrequested.Members)
        {
            var owners = placement.ActingOwners(bucket);
            if (owners.Length == 0)
            {
                ownerless.Add(bucket);
                continue;
            }

            var owner = owners[_triesByBucket[bucket]++ % owners.Length];
            if (!bucketsByOwner.TryGetValue(owner, out var buckets)) bucketsByOwner[owner] = buckets = new BucketSet();
            buckets.Add(bucket);
        }

        Unrequested = ownerless;
        return bucketsByOwner;
    }

    public void OnSent(long request, NodeId node, BucketSet buckets, long nowTicks) =>
        _outstanding[request] = new PartRequest(node, buckets, nowTicks);

    /// <summary>
    /// Merges an owner's reply into the page. Returns false, and ignores the reply, unless it comes from the node that was asked.
    /// </summary>
    public bool TryMerge(long request, NodeId from, PageReply reply)
    {
        if (!_outstanding.TryGetValue(request, out var partRequest) || partRequest.Node != from) return false;
        _outstanding.Remove(request);
        var entries = _page.Concat(reply.Entries.Where(entry => entry.Place > list.After)).DistinctBy(static entry => entry.Place);
        List<ListEntry> all =
            [.. list is ListCommand { IsByDueTime: true } ? entries.OrderBy(DuePlace.Of) : entries.OrderBy(static entry => entry.Place)];
        _hasMore |= reply.HasMore || all.Count > list.Limit;
        _page = [.. all.Take(list.Limit)];
        _searchedTo = ListPlace.FirstOf(_searchedTo, reply.SearchedTo);
        RequestAgain(reply.Missing.Members.Where(partRequest.AssignedBuckets.Contains));
        return true;
    }

    /// <summary>Records that the owner is working on the request, which then no longer times out.</summary>
    public void OnInProgress(long request, NodeId from)
    {
        if (_outstanding.TryGetValue(request, out var partRequest) && partRequest.Node == from)
            _outstanding[request] = partRequest with { SentTicks = long.MaxValue };
    }

    /// <summary>
    /// Expires the requests that were sent by <paramref name="cutoffTicks"/>, or to a node that is now down, so that their buckets are
    /// requested again. Returns the numbers of those requests.
    /// </summary>
    public List<long> Expire(long cutoffTicks, PlacementView placement)
    {
        var late = _outstanding.Where(pending => pending.Value.SentTicks <= cutoffTicks || placement.IsDown(pending.Value.Node)).ToList();
        foreach (var (request, partRequest) in late)
        {
            _outstanding.Remove(request);
            RequestAgain(partRequest.AssignedBuckets.Members);
        }

        return [.. late.Select(static pending => pending.Key)];
    }

    /// <summary>
    /// Returns the page so far. A bucket whose home owners are all down counts as missing, because a stand-in may not have their data.
    /// </summary>
    public PageReply BuildReply(PlacementView placement)
    {
        var missing = new BucketSet();
        foreach (var bucket in Unrequested.Members.Concat(
            _outstanding.Values.SelectMany(static partRequest => partRequest.AssignedBuckets.Members)))
            missing.Add(bucket);
        foreach (var bucket in list.Buckets.Members.Where(placement.IsOrphan)) missing.Add(bucket);
        return list.PageUpTo(_searchedTo, _page, _hasMore, missing);
    }

    private void RequestAgain(IEnumerable<int> buckets)
    {
        foreach (var bucket in buckets) Unrequested.Add(bucket);
    }

    private sealed record PartRequest(NodeId Node, BucketSet AssignedBuckets, long SentTicks);
}
