using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>Reports that copying has stopped at this bucket, because the received data fills the memory and can't be archived.</summary>
internal sealed record CopyLacksMemory(int Bucket, long HeldBytes, long Bytes) : Notice;

/// <summary>
/// Provides flow control for <c>Repairer</c>, so that copying buckets to a new owner fills neither the memory nor the disk. An exchange
/// with a peer fetches each bucket in pages, along with the sender's context (the set of writes that it has seen). Received workflows take
/// memory until they are archived to history files, so this class slows or stops requests according to the memory pressure. See "Joining"
/// in docs/internals/history.md.
/// </summary>
internal sealed class CopyThrottle(TurnContext turn, CellStore store)
{
    /// <summary>
    /// A copy that has been out of memory for this long isn't merely waiting for the archiver. This is also the interval between warnings.
    /// </summary>
    public static readonly TimeSpan StallWarningDelay = TimeSpan.FromSeconds(30);

    // An exchange may copy this much while the disk is nearly full. An ordinary exchange copies less, and must continue, because a node
    // that doesn't repair can't delete anything.
    private const int LowDiskAllowanceBytes = 2 << 20;

    // The approximate memory that a full page takes after it is merged.
    private const int MergedPageBytes = 2 * DeltaFrame.CellsBytesMax;

    // Under steady load the archiver is never idle, so repair waits for it only this long.
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(3);

    private long _nextWarningTicks = long.MinValue;

    private long HeldBytes => store.Resources.Memory.Bytes;

    private MemoryShares Shares => store.Resources.Shares;

    /// <summary>The maximum number of buckets with several pages that may be fetched at once.</summary>
    public int StreamLimit => store.Resources.Pressure < MemoryPressure.Moderate ? Repairer.StreamsMax : 1;

    /// <summary>
    /// True if a bucket's workflows are archived while its pages are still arriving. A sole owner never does that: after damage it rebuilds
    /// its context from its archive entries, and would then claim writes that it hasn't copied yet.
    /// </summary>
    public bool ArchivesWhileCopying => store.Resources.Pressure >= MemoryPressure.Moderate && turn.Settings.Replicas > 1;

    /// <summary>True if memory is so short that nothing more may be copied, from any sender.</summary>
    public bool IsStopped => store.Resources.Pressure >= MemoryPressure.Critical;

    private bool IsArchivingForSpace => store.History is { CanArchive: true, IsArchivingIdle: false }
        && store.Resources.Pressure >= MemoryPressure.High;

    /// <summary>Returns true if the exchange may start another bucket, or resume a bucket that is waiting.</summary>
    public bool MayStartBucket(RepairExchange exchange) =>
        !store.History.IsArchivingBehind && !WaitsForArchiver(exchange) && !WaitsForDisk(exchange) && !IsOutOfMemory(exchange)
            && HasMemoryForPage(exchange);

    /// <summary>
    /// Returns true if the next page of a bucket may be requested. A single large workflow tree never waits for the archiver, because it
    /// can't be archived until it is complete.
    /// </summary>
    public bool MayRequestNextPage(RepairExchange exchange, BucketRepair repair) => !WaitsForDisk(exchange) && !IsOutOfMemory(repair)
        && !(WaitsForArchiver(exchange) && CopiedBytesOf(repair.Bucket, except: repair.After?.Workflow) >= Shares.ArchiveBatchMax);

    /// <summary>Returns true if the exchange must stop for lack of memory. An ordinary exchange copies too little to be stopped.</summary>
    public bool IsOutOfMemory(RepairExchange exchange) => IsStopped && exchange.CopiedBytes >= Shares.ArchiveBatchMin;

    /// <summary>
    /// Returns true if the bucket's pages must stop for lack of memory. The limit for one bucket leaves memory for new work.
    /// </summary>
    public bool IsOutOfMemory(BucketRepair repair) => store.Resources.Pressure >= MemoryPressure.High
        && ((IsStopped && repair.NewBytes > 0) || CopiedBytesOf(repair.Bucket, except: null) >= Shares.ThresholdOf(MemoryPressure.High));

    /// <summary>
    /// Returns true if a detour is in progress or has just started. When the pages must stop, a detour fetches the missing parts of one
    /// workflow tree, so that the tree can be archived to free memory.
    /// </summary>
    public bool TryDetour(RepairExchange exchange, BucketRepair repair)
    {
        if (IsStopped) repair.Detours?.Abandon();
        if (repair.Detours?.After is not null) return true;
        if (IsStopped || !ArchivesWhileCopying || !store.History.CanArchive || WaitsForDisk(exchange) || !IsOutOfMemory(repair))
            return false;
        var bucket = store.Find(repair.Bucket)!;
        // This limit keeps the total below the critical level, even with the tree that the detour completes.
        var otherTreesBytesMax = Shares.ThresholdOf(MemoryPressure.High) + (Shares.ArchiveBatchMax / 2);
        var hasStarted = (repair.Detours ??= new()).TryStart(
            bucket, [.. NewWorkflowsOf(bucket)], repair.After!.Value.Workflow, otherTreesBytesMax);
        repair.Detours.BytesAtFailedSearch = hasStarted ? null : HeldBytes;
        return hasStarted;
    }

    /// <summary>
    /// Like <c>TryDetour</c>, for a bucket that is waiting. The search is expensive, so after a failure it is repeated only once memory has
    /// been freed.
    /// </summary>
    public bool TryDetourAgain(RepairExchange exchange, BucketRepair repair) =>
        (repair.Detours?.BytesAtFailedSearch is not { } bytes || HeldBytes + Shares.ArchiveBatchMin <= bytes)
            && TryDetour(exchange, repair);

    /// <summary>
    /// Records the sender's context before a page is merged, and warns if the page stays blocked. After a restart, a page may have to wait
    /// for archive entries to load. Memory for them can be freed only by archiving other workflows, which needs the page's context. The
    /// page keeps arriving until there is enough memory.
    /// </summary>
    public void BeforeMerge(NodeId from, DeltaFrame page)
    {
        if (!ArchivesWhileCopying || page is not { Context: { } remoteContext, Cells: [var first, ..] }
            || store.Find(page.Bucket) is not { } bucket)
            return;
        var existing = bucket.CopyProgress ?? new CopyProgress(from, remoteContext, first.Key.Workflow, null);
        var sinceTicks = existing.BlockedSinceTicks ?? turn.Now.Ticks;
        bucket.CopyProgress = existing with { Sender = from, RemoteContext = remoteContext, BlockedSinceTicks = sinceTicks };
        if (turn.Now.Since(sinceTicks) >= StallWarningDelay) Warn(page.Bucket);
    }

    /// <summary>
    /// Returns true, and warns, if memory is exhausted and the page has new workflows. Otherwise each new exchange of a full node would add
    /// one more page.
    /// </summary>
    public bool RejectsPage(DeltaFrame page)
    {
        if (store.Resources.Pressure < MemoryPressure.Exhausted || NewBytesOf(page) == 0) return false;
        Warn(page.Bucket);
        return true;
    }

    /// <summary>
    /// Returns the size of the page's cells that belong to workflows that are new here. Tombstones and updates of known workflows don't
    /// count, because they let a full node free memory.
    /// </summary>
    public int NewBytesOf(DeltaFrame page)
    {
        var bucket = store.Find(page.Bucket);
        return page.Cells.Where(static cell => cell.Key.Kind != CellKind.Tombstone)
            .GroupBy(static cell => cell.Key.Workflow)
            .Where(cells => bucket?.Find(cells.Key) is not { } existing || IsNew(existing, bucket))
            .Sum(static cells => cells.Sum(DeltaFrame.BytesOf));
    }

    /// <summary>Warns the operator that copying has stopped, unless a warning was issued recently.</summary>
    public void Warn(int bucket)
    {
        if (turn.Now.Ticks < _nextWarningTicks) return;
        _nextWarningTicks = turn.Now.After(StallWarningDelay);
        turn.Outbox.Notify(new CopyLacksMemory(bucket, HeldBytes, Shares.Bytes));
    }

    private bool WaitsForArchiver(RepairExchange exchange) => IsArchivingForSpace && turn.Now.Since(exchange.LastStartTicks) < PauseMax;

    private bool WaitsForDisk(RepairExchange exchange) => store.Resources.Usage.AwaitsCheckpoint
        || (store.History.IsDiskNearlyFull && exchange.CopiedBytes >= LowDiskAllowanceBytes);

    // Any response may be a full page. One request is always allowed, or a full node would never repair.
    private bool HasMemoryForPage(RepairExchange exchange) =>
        exchange.OutstandingCount < Math.Max(1, (Shares.ThresholdOf(MemoryPressure.Critical) - HeldBytes) / MergedPageBytes);

    // Returns the memory that the bucket's new workflows take, without the tree of the workflow `except`.
    private long CopiedBytesOf(int number, WorkflowId? except)
    {
        if (store.Find(number) is not { } bucket) return 0;
        var root = except is { } id ? bucket.Find(id)?.RootId : null;
        return NewWorkflowsOf(bucket).Where(cells => cells.RootId != root).Sum(static cells => cells.MemoryBytes);
    }

    private static IEnumerable<WorkflowCells> NewWorkflowsOf(Bucket bucket) => bucket.Workflows.Where(cells => IsNew(cells, bucket));

    // A workflow is new if the bucket's context has none of its writes yet, and it wasn't loaded from a history file.
    private static bool IsNew(WorkflowCells cells, Bucket bucket)
    {
        foreach (var write in cells.LastWrites)
        {
            if (bucket.Context.Contains(new Dot(write.Writer, write.FirstSeq))) return false;
        }

        return !bucket.IsLoaded(cells.Id.Place);
    }
}
