using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Frees the memory and disk space of a node that has withdrawn, and so receives no writes. It asks each bucket's planner for the new
/// cells, as repair does, but keeps only the tombstones of workflows that are stored here.
/// </summary>
/// <remarks>
/// The bucket's causal context doesn't change, so repair brings all the other cells once the node catches up. Instead, this class remembers
/// which writes it has examined, so that each is sent only once.
/// </remarks>
internal sealed class DeletionFetcher(TurnContext turn, CellStore store, FrameIntake intake)
{
    // A planner may have to read a bucket's whole history to respond. So each batch is followed by a pause this many times as long.
    private const int PauseFactor = 9;

    // This keeps the numbers of requests apart from those of `Repairer`.
    private const long FirstRequest = 1L << 60;

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RoundMin = TimeSpan.FromSeconds(2);

    private readonly Dictionary<int, DotContext> _examinedByBucket = [];
    private readonly SortedDictionary<long, Fetch> _fetchByRequest = [];
    private long _requestCount;
    private long _batchStartTicks;
    private long _nextBatchTicks = long.MinValue;
    private long _nextRoundTicks = long.MinValue;
    private int _nextBucket;

    /// <summary>Returns true if this class has made the request, so that <c>Repairer</c> doesn't know it.</summary>
    public static bool IsRequest(RepairAsk ask) => ask.Request >= FirstRequest;

    /// <summary>Returns true if the page responds to a request of this class, even to one that it has given up.</summary>
    public static bool IsResponse(RepairCells page) => page.Request >= FirstRequest;

    /// <summary>Forgets all progress, because the node no longer relies on this class.</summary>
    public void Reset()
    {
        _examinedByBucket.Clear();
        _fetchByRequest.Clear();
    }

    /// <summary>Gives up overdue requests, and starts the next batch of buckets when it is due.</summary>
    public void OnTick()
    {
        foreach (var (request, _) in _fetchByRequest.Where(entry => IsOverdue(entry.Value)).ToList()) _fetchByRequest.Remove(request);
        if (_fetchByRequest.Count > 0 || turn.Now.Ticks < _nextBatchTicks) return;
        if (_nextBucket == 0)
        {
            if (turn.Now.Ticks < _nextRoundTicks) return;
            _nextRoundTicks = turn.Now.After(RoundMin);
        }

        _batchStartTicks = turn.Now.Ticks;
        for (; _nextBucket < Buckets.Count && _fetchByRequest.Count < Repairer.Window; _nextBucket++)
        {
            if (store.Find(_nextBucket) is not { IsInUse: true } bucket) continue;
            if (turn.Placement.ActingOwners(_nextBucket) is [var planner, ..])
                Request(new Fetch(planner, _nextBucket, _examinedByBucket.GetValueOrDefault(_nextBucket) ?? bucket.Context.Clone()), null);
        }

        _nextBucket %= Buckets.Count;
    }

    public void OnResponse(NodeId from, RepairCells page)
    {
        if (!_fetchByRequest.TryGetValue(page.Request, out var fetch) || (fetch.Planner, fetch.Bucket) != (from, page.Frame.Bucket)) return;
        if (page.Frame.Context is not { } context || !TryMergeTombstones(from, page, context)) return;
        _fetchByRequest.Remove(page.Request);

        // Later writes may belong to pages that were already sent, so only the first page's context counts as examined.
        fetch.FirstPageContext ??= context;
        if (page.Last) _examinedByBucket[fetch.Bucket] = fetch.FirstPageContext;
        else if (page.Frame.Cells is [.., var last]) Request(fetch, last.Key);
        _nextBatchTicks = turn.Now.Ticks + Math.Min(PauseFactor * (turn.Now.Ticks - _batchStartTicks), PauseMax.Ticks);
    }

    // Returns false if the page must wait for archive entries to load. It is then delivered again.
    private bool TryMergeTombstones(NodeId from, RepairCells page, DotContext context)
    {
        if (store.Find(page.Frame.Bucket) is not { } bucket) return true;
        var tombstones = page.Frame.Cells.Where(cell => cell.Key.Kind == CellKind.Tombstone
            && (bucket.Find(cell.Key.Workflow) is not null || bucket.Archive?.MayHave(cell.Key.Workflow.Place) == true)).ToList();
        if (tombstones.Count == 0) return true;
        if (!intake.TryMerge(from, DeltaFrame.Repair(bucket.Number, tombstones, null), () => page)) return false;

        // The tombstones lie beyond a gap in the context, so they couldn't be archived without this.
        bucket.CopyProgress = (bucket.CopyProgress ?? new CopyProgress(from, context, default, null)) with { RemoteContext = context };
        return true;
    }

    private bool IsOverdue(Fetch fetch) => turn.Placement.IsDown(fetch.Planner) || turn.Now.Since(fetch.SentTicks) >= ResponseTimeout;

    private void Request(Fetch fetch, CellKey? after)
    {
        var request = FirstRequest + ((long)(ushort)turn.Placement.Epoch << 40) + ++_requestCount;
        fetch.SentTicks = turn.Now.Ticks;
        _fetchByRequest[request] = fetch;
        turn.Send(fetch.Planner, new RepairAsk(request, fetch.Bucket, fetch.Examined, after, []));
    }

    private sealed record Fetch(NodeId Planner, int Bucket, DotContext Examined)
    {
        public DotContext? FirstPageContext { get; set; }

        public long SentTicks { get; set; }
    }
}
