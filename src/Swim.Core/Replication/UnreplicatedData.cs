using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Requests the receiver's causal context for a bucket, which is the set of writes that it has seen there. A node that was removed from the
/// cluster sends it to check its old data.
/// </summary>
internal sealed record ContextAsk(int Bucket) : PeerMessage;

/// <summary>
/// Responds to a <c>ContextAsk</c> with all writes that the sender has seen in the bucket. Those writes are on the sender's disk.
/// </summary>
internal sealed record ContextTell(int Bucket, DotContext Context) : PeerMessage;

/// <summary>
/// Reports how much of this node's old data no reachable owner has. The node was removed from the cluster and restarted empty. The old data
/// isn't used, and stays in the node's directory until the owners have it or an operator deletes it.
/// </summary>
internal sealed record CellsLost(int Cells, int Workflows) : Notice;

/// <summary>
/// Tells the host that the owners have seen all of the quarantined data from before this node's removal, so its files can be deleted.
/// </summary>
internal sealed record AsideCovered : Output;

/// <summary>
/// Finds out whether the data that this node stored before it was removed from the cluster also exists on other nodes. That data is
/// quarantined and never merged, because the cluster may have deleted its workflows since.
/// </summary>
/// <remarks>
/// The class requests each bucket's causal context from the home owners. A write in an owner's context is either stored there or was
/// deleted on purpose, so it is covered. Writes that no owner has seen are counted and reported to the operator. They are checked again
/// periodically, and whenever an owner returns.
/// </remarks>
internal sealed class UnreplicatedData(TurnContext turn, CellStore store)
{
    /// <summary>The maximum number of buckets that are requested in one round.</summary>
    public const int RequestedBucketsMax = 64;

    private static readonly TimeSpan RequestPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RecheckPeriod = TimeSpan.FromSeconds(30);

    // A temporary store into which the quarantined logs are read. It is empty after `FinishLoading`.
    private CellStore _oldStore = new(new HybridLogicalClock());
    private readonly SortedDictionary<int, UncoveredBucket> _uncoveredByBucket = [];
    private (int Cells, int Workflows) _lastReported;
    private long _nextRequestTicks, _nextRecheckTicks;

    /// <summary>The old cells that no owner is known to have seen.</summary>
    public IEnumerable<Cell> Cells => _uncoveredByBucket.Values.SelectMany(static bucket => bucket.Cells);

    /// <summary>The number of those cells, including archived cells.</summary>
    public int CellCount =>
        _uncoveredByBucket.Values.Sum(static bucket => bucket.Cells.Count + bucket.Archived.Sum(static sums => sums.Cells));

    /// <summary>The number of workflows to which those cells belong.</summary>
    public int WorkflowCount => _uncoveredByBucket.Values.Sum(static bucket => bucket.Workflows);

    /// <summary>Receives the contents of a quarantined log. All logs must be read before <see cref="FinishLoading"/> is called.</summary>
    public LogReceiver Receiver => _oldStore.Receiver with { OnBlock = RecoverBlock, OnAllDamaged = static () => { } };

    /// <summary>Starts the check, after all quarantined logs have been read.</summary>
    public void FinishLoading()
    {
        foreach (var bucket in _oldStore.WorkflowBuckets.Where(static bucket => bucket.CellCount > 0))
            GetOrAdd(bucket.Number).Cells.AddRange(bucket.Cells);
        // The store is replaced, because it would otherwise keep a second copy of every cell forever.
        _oldStore = new CellStore(new HybridLogicalClock());
    }

    /// <summary>Responds to a peer that is checking its own old data.</summary>
    public void OnContextRequest(NodeId from, ContextAsk request) =>
        turn.Send(from, new ContextTell(request.Bucket, store.Find(request.Bucket)?.Context.Clone() ?? new DotContext()));

    /// <summary>Removes the cells that an owner has seen, and tells the host when none remain.</summary>
    public void OnContextResponse(NodeId from, ContextTell response)
    {
        if (!_uncoveredByBucket.TryGetValue(response.Bucket, out var bucket) || !turn.Placement.Map.IsHomeOwner(response.Bucket, from))
            return;
        bucket.Responders.Add(from);
        bucket.Cells.RemoveAll(cell => response.Context.Contains(cell.Dot));
        bucket.Archived.RemoveAll(sums => sums.IsSeenBy(response.Context));
        if (bucket.Cells.Count == 0 && bucket.Archived.Count == 0) _uncoveredByBucket.Remove(response.Bucket);
        if (_uncoveredByBucket.Count == 0) turn.Outbox.Add(new AsideCovered());
    }

    /// <summary>
    /// Requests contexts from the owners that haven't responded. Once all reachable owners have responded, reports what remains.
    /// </summary>
    public void OnTick()
    {
        if (_uncoveredByBucket.Count == 0 || turn.Now.Ticks < _nextRequestTicks) return;
        _nextRequestTicks = turn.Now.After(RequestPeriod);
        var requestedBuckets = 0;
        foreach (var (number, bucket) in _uncoveredByBucket)
        {
            var pendingOwners = LiveOtherOwnersOf(number).Where(owner => !bucket.Responders.Contains(owner)).ToList();
            foreach (var owner in pendingOwners) turn.Send(owner, new ContextAsk(number));
            if (pendingOwners.Count > 0 && ++requestedBuckets == RequestedBucketsMax) return;
        }

        if (requestedBuckets > 0) return;
        ReportLostCells();
        ScheduleRecheck();
    }

    // History files aren't read. The highest archived write of each writer shows whether an owner has all of the archived cells. If no
    // owner does, all of them are counted.
    private void RecoverBlock(int number, ReadOnlyMemory<byte> block)
    {
        _oldStore.RecoverBlock(block);
        if (_oldStore.Find(number) is not { HasArchivedEntries: true } bucket) return;
        if (bucket.Archive!.Totals.Cells > 0) GetOrAdd(number).Archived.Add(bucket.Archive.Totals);
        bucket.DropArchive();
    }

    private UncoveredBucket GetOrAdd(int bucket) =>
        _uncoveredByBucket.TryGetValue(bucket, out var known) ? known : _uncoveredByBucket[bucket] = new UncoveredBucket();

    private void ReportLostCells()
    {
        if ((CellCount, WorkflowCount) is var counts && counts == _lastReported) return;
        _lastReported = counts;
        turn.Outbox.Notify(new CellsLost(counts.Item1, counts.Item2));
    }

    private void ScheduleRecheck()
    {
        if (turn.Now.Ticks < _nextRecheckTicks) return;
        _nextRecheckTicks = turn.Now.After(RecheckPeriod);
        foreach (var bucket in _uncoveredByBucket.Values) bucket.Responders.Clear();
    }

    private IEnumerable<NodeId> LiveOtherOwnersOf(int bucket) =>
        turn.Placement.Map.HomeOwners(bucket).ToArray().Where(owner => owner != turn.Self && !turn.Placement.IsDown(owner));

    /// <summary>The old data of one bucket that no owner is known to have seen.</summary>
    private sealed class UncoveredBucket
    {
        public List<Cell> Cells { get; } = [];
        public List<ArchiveTotals> Archived { get; } = [];

        // The owners that have sent their context since the last recheck.
        public SortedSet<NodeId> Responders { get; } = [];
        public int Workflows =>
            Cells.Select(static cell => cell.Key.Workflow).Distinct().Count() + Archived.Sum(static sums => sums.Workflows);
    }
}
