using Swim.Core.Contract;
using Swim.Core.Ownership;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>
/// The state of one list request while <c>ListHandler</c> gathers its parts from the owners of the buckets. It holds the merged page so
/// far, the requests that are outstanding, and the buckets that still have to be requested.
/// </summary>
internal sealed class Gathering(long commandId, PageCommand list, long begunTicks)
{
    private readonly SortedDictionary<long, Question> _asked = [];
    private readonly int[] _tries = new int[Buckets.Count];
    private List<ListEntry> _page = [];
    private bool _hasMore;

    public long CommandId => commandId;

    public PageCommand List => list;

    public long BegunTicks => begunTicks;

    /// <summary>The buckets that still have to be requested.</summary>
    public BucketSet Open { get; private set; } = list.Buckets;

    public bool IsDone => Open.IsEmpty && _asked.Count == 0;

    public IEnumerable<long> Requests => _asked.Keys;

    /// <summary>
    /// Assigns each unrequested bucket to an acting owner, moving on to the next owner each time that the bucket is retried. A bucket
    /// without an acting owner stays unrequested.
    /// </summary>
    public SortedDictionary<NodeId, BucketSet> Share(Placement placement)
    {
        var shares = new SortedDictionary<NodeId, BucketSet>();
        var ownerless = new BucketSet();
        foreach (var bucket in Open.Members)
        {
            var owners = placement.ActingOwners(bucket);
            if (owners.Length == 0)
            {
                ownerless.Add(bucket);
                continue;
            }

            var owner = owners[_tries[bucket]++ % owners.Length];
            if (!shares.TryGetValue(owner, out var share)) shares[owner] = share = new BucketSet();
            share.Add(bucket);
        }

        Open = ownerless;
        return shares;
    }

    public void Asked(long request, NodeId node, BucketSet share, long nowTicks) => _asked[request] = new Question(node, share, nowTicks);

    /// <summary>
    /// Merges an owner's reply into the page. Returns false, and ignores the reply, unless it comes from the node that was asked.
    /// </summary>
    public bool Take(long request, NodeId from, PageReply answer)
    {
        if (!_asked.TryGetValue(request, out var question) || question.Node != from) return false;
        _asked.Remove(request);
        var all = _page.Concat(answer.Entries.Where(entry => entry.Place > list.After))
            .DistinctBy(static entry => entry.Place).OrderBy(static entry => entry.Place).ToList();
        _hasMore |= answer.HasMore || all.Count > list.Limit;
        _page = [.. all.Take(list.Limit)];
        Reopen(question.Share.Members.Where(answer.Missing.Contains));
        return true;
    }

    /// <summary>Records that the owner is working on the request, which then no longer times out.</summary>
    public void Await(long request, NodeId from)
    {
        if (_asked.TryGetValue(request, out var question) && question.Node == from)
            _asked[request] = question with { Ticks = long.MaxValue };
    }

    /// <summary>
    /// Expires the requests that were sent by <paramref name="ticks"/>, or to a node that is now down, so that their buckets are requested
    /// again. Returns the numbers of those requests.
    /// </summary>
    public List<long> Expire(long ticks, Placement placement)
    {
        var late = _asked.Where(asked => asked.Value.Ticks <= ticks || placement.IsDown(asked.Value.Node)).ToList();
        foreach (var (request, question) in late)
        {
            _asked.Remove(request);
            Reopen(question.Share.Members);
        }

        return [.. late.Select(static asked => asked.Key)];
    }

    /// <summary>
    /// Returns the page so far. A bucket whose home owners are all down counts as missing, because a stand-in may not have their data.
    /// </summary>
    public PageReply Result(Placement placement)
    {
        var missing = new BucketSet();
        foreach (var bucket in Open.Members.Concat(_asked.Values.SelectMany(static question => question.Share.Members))) missing.Add(bucket);
        foreach (var bucket in list.Buckets.Members.Where(placement.IsOrphan)) missing.Add(bucket);
        return list.PageOf(_page, _hasMore, missing);
    }

    private void Reopen(IEnumerable<int> buckets)
    {
        foreach (var bucket in buckets) Open.Add(bucket);
    }

    private sealed record Question(NodeId Node, BucketSet Share, long Ticks);
}
