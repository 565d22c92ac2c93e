using Swim.Core.Contract;
using Swim.Core.Ownership;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>One list being gathered: what came, whom is waited for, and what nobody answered yet.</summary>
internal sealed class Gathering(long commandId, PageCommand list, long begunTicks)
{
    private readonly SortedDictionary<long, Question> _asked = [];
    private readonly int[] _tries = new int[Buckets.Count];
    private List<ListEntry> _page = [];
    private bool _hasMore;

    public long CommandId => commandId;

    public PageCommand List => list;

    public long BegunTicks => begunTicks;

    /// <summary>The buckets to ask for next.</summary>
    public BucketSet Open { get; private set; } = list.Buckets;

    public bool IsDone => Open.IsEmpty && _asked.Count == 0;

    public IEnumerable<long> Requests => _asked.Keys;

    /// <summary>Takes the open buckets and gives them to an acting owner each: the next one where it was tried before. What has none stays open.</summary>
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

    /// <summary>Takes an answer in; false unless it is the answer of the node that was asked.</summary>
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

    /// <summary>The node that was asked is at work on it: the question no longer expires.</summary>
    public void Await(long request, NodeId from)
    {
        if (_asked.TryGetValue(request, out var question) && question.Node == from)
            _asked[request] = question with { Ticks = long.MaxValue };
    }

    /// <summary>Opens again what was asked before <paramref name="ticks"/>, or of a dead node; gives the requests to forget.</summary>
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

    /// <summary>What was gathered. A bucket whose home owners are all down counts as missing: who stands in need not know what they held.</summary>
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
