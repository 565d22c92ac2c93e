using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// The single entry point for cells from other nodes, whether they arrive by push (see <c>ReplicationAcks</c>), gossip or repair. Cells
/// arrive in frames, which can also carry the sender's context: the writes that it has seen from each writer ID. This class validates the
/// cells, checks their timestamps, filters out deleted workflows and retired (obsolete) writer IDs, and merges the rest into the store.
/// </summary>
/// <remarks>
/// A frame whose timestamps are at most <see cref="HybridLogicalClock.AcceptAheadMs"/> in the future is merged. Up to
/// <see cref="HybridLogicalClock.HoldAheadMs"/>, it is buffered until it is due. Beyond that, it is rejected. Buffered and rejected
/// timestamps don't advance this node's clock.
/// </remarks>
internal sealed class FrameIntake(
    TurnContext turn, CellStore store, ClockMonitor clock, ArchiveArrivalGate arrivals, Predicate<NodeId> hasRepairedWith)
{
    private static readonly TimeSpan ClockWarningPeriod = TimeSpan.FromSeconds(1);

    private readonly FutureFrameBuffer _futureFrames = new();
    private readonly LowWaterMarkCheck _lowWaterMarkCheck = new(turn, store, hasRepairedWith);
    private readonly RetiredWriterFilter _retiredWriterFilter = new(turn, store);
    private readonly SortedDictionary<NodeId, long> _lastWarningTicksByPeer = [];

    /// <summary>
    /// The total of malformed cells, frames with timestamps too far ahead, frames that didn't fit in the buffer, and contexts with too many
    /// writers.
    /// </summary>
    public long RejectedCount =>
        MalformedCount + TooFarAheadCount + _futureFrames.DroppedCount + _retiredWriterFilter.OversizedContextCount;

    /// <summary>The number of cells that were rejected because they are malformed or don't belong to their frame's bucket.</summary>
    public long MalformedCount { get; private set; }

    /// <summary>
    /// The number of frames that were rejected because a timestamp was more than <see cref="HybridLogicalClock.HoldAheadMs"/> in the
    /// future.
    /// </summary>
    public long TooFarAheadCount { get; private set; }

    /// <summary>The number of workflows that were rejected because they are unknown here and older than the low-water mark.</summary>
    public long BelowLowWaterMarkCount => _lowWaterMarkCheck.RejectedCount;

    /// <summary>The number of frames that are waiting until their timestamps are no longer in the future.</summary>
    public int BufferedCount => _futureFrames.Count;

    /// <summary>True if the latest merged frame had anything new: a cell, or a write that has been overwritten since.</summary>
    public bool WasNew { get; private set; }

    /// <inheritdoc cref="LowWaterMarkCheck.HasRejectedCells"/>
    public bool HasRejectedCells => _lowWaterMarkCheck.HasRejectedCells;

    /// <inheritdoc cref="LowWaterMarkCheck.TrySave"/>
    public Func<WorkflowCells, TombstoneValue, bool>? TrySave
    {
        get => _lowWaterMarkCheck.TrySave;
        set => _lowWaterMarkCheck.TrySave = value;
    }

    /// <summary>
    /// Returns the sequence number up to which the latest frame's context had seen a retired writer ID that wasn't added to the local
    /// context, or 0. This node has all of that writer's cells that the sender has, so it can acknowledge that far.
    /// </summary>
    public ulong SkippedUpTo(ulong writer) => _retiredWriterFilter.SkippedUpTo(writer);

    /// <summary>Tells the sender of a repair request which of the old workflows that it lists have been deleted.</summary>
    public void RejectPurged(NodeId from, RepairAsk request) => _lowWaterMarkCheck.RejectPurged(from, request.Bucket, request.OldWorkflows);

    /// <summary>Dequeues the next buffered message that is due. The caller must handle it as if it had just arrived.</summary>
    public bool TryTakeDue(out NodeId from, out PeerMessage message) => _futureFrames.TryTakeDue(clock.ClusterNow, out from, out message);

    /// <summary>
    /// Merges a frame. Returns false if the frame was rejected or deferred. A deferred frame is delivered again later, as the message from
    /// <paramref name="createRedelivery"/> or else as a push.
    /// </summary>
    /// <remarks>
    /// <paramref name="mayRestoreLostCells"/> must be true if the frame may have cells that this node has lost, although its context has
    /// seen them.
    /// </remarks>
    public bool TryMerge(NodeId from, DeltaFrame frame, Func<PeerMessage>? createRedelivery = null, bool mayRestoreLostCells = false,
        DotContext? senderContext = null)
    {
        var (cells, latest) = FilterWellFormed(frame.Cells, frame.Bucket);

        // `Witness` also advances the local clock to `latest` if it accepts that timestamp.
        var skew = store.Clock.Witness(clock.ClusterNow, latest);
        if (skew == SkewVerdict.Hold) _futureFrames.Add(from, createRedelivery?.Invoke() ?? new PushCells([frame]), frame, latest);
        if (skew == SkewVerdict.Refuse) RejectTooFarAhead(cells.MaxBy(static cell => cell.Timestamp)!);
        if (skew != SkewVerdict.Accept) return false;
        var malformed = frame.Cells.Count - cells.Count;
        if (store.Find(frame.Bucket) is { HasArchivedEntries: true })
        {
            if (FilterArchived(from, frame, cells, createRedelivery, mayRestoreLostCells) is not { } passed) return false;
            cells = passed;
        }

        MalformedCount += malformed;
        // The writer filter runs first. A tombstone that the next filter drops still refers to its writer, whose entry must be learned.
        var filtered = _retiredWriterFilter.Filter(from, ReferenceEquals(cells, frame.Cells) ? frame : frame with { Cells = cells });
        WasNew = store.Merge(_lowWaterMarkCheck.Filter(from, filtered, senderContext));
        return true;
    }

    private IReadOnlyList<Cell>? FilterArchived(
        NodeId from, DeltaFrame frame, IReadOnlyList<Cell> cells, Func<PeerMessage>? createRedelivery, bool mayRestoreLostCells) =>
        arrivals.FilterOrDefer(
            from, frame.Bucket, cells, trustsContext: !mayRestoreLostCells, createRedelivery ?? (() => new PushCells([frame])));

    // The warning goes to the cell's writer, because a node that only passed the cell on isn't at fault.
    private void RejectTooFarAhead(Cell cell)
    {
        TooFarAheadCount++;
        var writer = cell.Node;
        if (writer == turn.Self || turn.Placement?.IsDown(writer) != false) return;
        if (_lastWarningTicksByPeer.TryGetValue(writer, out var lastWarningTicks) && turn.Now.Since(lastWarningTicks) < ClockWarningPeriod)
            return;
        foreach (var peer in _lastWarningTicksByPeer.Keys.Where(turn.Placement.IsDown).ToList()) _lastWarningTicksByPeer.Remove(peer);
        _lastWarningTicksByPeer[writer] = turn.Now.Ticks;
        turn.Send(writer, new ClockAhead(cell.Timestamp.PhysicalMs - clock.ClusterNow.WallMs));
    }

    // Returns the well-formed cells and their latest timestamp. If all cells are well formed, as is usual, the list isn't copied.
    private static (IReadOnlyList<Cell> Cells, HlcTimestamp Latest) FilterWellFormed(IReadOnlyList<Cell> cells, int bucket)
    {
        var (count, latest) = (0, default(HlcTimestamp));
        for (; count < cells.Count && IsWellFormed(cells[count], bucket); count++)
        {
            if (cells[count].Timestamp > latest) latest = cells[count].Timestamp;
        }

        return count == cells.Count ? (cells, latest) : FilterWellFormed([.. cells.Where(cell => IsWellFormed(cell, bucket))], bucket);
    }

    /// <summary>Returns true if the cell is valid and belongs to the bucket.</summary>
    public static bool IsWellFormed(Cell cell, int bucket) => Belongs(cell.Key, bucket) && cell.TryCheck();

    // All cells of the system bucket share one workflow ID, so a tombstone there would permanently delete all of them.
    private static bool Belongs(in CellKey key, int bucket) => bucket == Buckets.System
        ? key.Workflow == SystemCells.Id && key.Kind != CellKind.Tombstone
        : Buckets.BucketOf(key.Workflow.Place) == bucket;
}
