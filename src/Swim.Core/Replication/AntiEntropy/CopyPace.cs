using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Replication.Repair;

/// <summary>Copying has stopped at this bucket, since what has come fills the memory and cannot be sealed.</summary>
internal sealed record CopyLacksMemory(int Bucket, long HeldBytes, long Bytes) : Notice;

/// <summary>Says how much repair may ask for, so that copying fills neither the memory nor the disk. Design: docs/internals/history.md.</summary>
internal sealed class CopyPace(ReplicaCall call, CellStore store)
{
    /// <summary>A copy that has lacked memory for so long does not merely wait for the sealer.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    // An ordinary exchange copies less. It must go on, since a node that does not repair deletes nothing.
    private const int ShortDiskBytes = 2 << 20;

    // What a full page takes once it is merged, about.
    private const int PageBytes = 2 * DeltaFrame.CellsBytesMax;

    // Under steady load the sealer never rests, and repair must not wait for that.
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(3);

    private long _warnTicks = long.MinValue;

    private long HeldBytes => store.Commons.Memory.Bytes;

    private MemoryShares Shares => store.Commons.Shares;

    /// <summary>How many buckets of several pages may come at once.</summary>
    public int Streams => store.Commons.Pressure < MemoryPressure.Moderate ? Repairer.StreamsMax : 1;

    /// <summary>
    /// True where a bucket is to be sealed while its pages come. A sole owner does not do that: after damage it rebuilds its context from
    /// its packs, and would claim the writes that it has yet to copy.
    /// </summary>
    public bool SealsPages => store.Commons.Pressure >= MemoryPressure.Moderate && call.Settings.Replicas > 1;

    /// <summary>True where nothing more may be copied, whoever sends it.</summary>
    public bool IsStopped => store.Commons.Pressure >= MemoryPressure.Critical;

    private bool IsSealingForRoom => store.History is { CanSeal: true, IsSealingIdle: false }
        && store.Commons.Pressure >= MemoryPressure.High;

    /// <summary>True where the exchange may begin a further bucket, or go on with one that has waited.</summary>
    public bool MayBegin(RepairExchange exchange) =>
        !store.History.IsBehind && !Pauses(exchange) && !WaitsForDisk(exchange) && !LacksMemory(exchange) && HasRoomForPage(exchange);

    /// <summary>True where the next page of a bucket may be asked for. A single large tree never waits for the sealer.</summary>
    public bool MayTurn(RepairExchange exchange, BucketRepair repair) => !WaitsForDisk(exchange) && !LacksMemory(repair)
        && !(Pauses(exchange) && CopiedBytesOf(repair.Bucket, except: repair.After?.Workflow) >= Shares.OfBatch);

    /// <summary>True where an exchange has to stop. An ordinary one brings too little for that.</summary>
    public bool LacksMemory(RepairExchange exchange) => IsStopped && exchange.CopiedBytes >= Shares.OfLeastBatch;

    /// <summary>True where the pages of a bucket have to stop. What one bucket may take leaves room for new work.</summary>
    public bool LacksMemory(BucketRepair repair) => store.Commons.Pressure >= MemoryPressure.High
        && ((IsStopped && repair.NewBytes > 0) || CopiedBytesOf(repair.Bucket, except: null) >= Shares.StartOf(MemoryPressure.High));

    /// <summary>True where the pages have to stop, and a detour is under way or begins that can make room again.</summary>
    public bool TryDetour(RepairExchange exchange, BucketRepair repair)
    {
        if (IsStopped) repair.Detours?.GiveUp();
        if (repair.Detours?.After is not null) return true;
        if (IsStopped || !SealsPages || !store.History.CanSeal || WaitsForDisk(exchange) || !LacksMemory(repair)) return false;
        var bucket = store.Find(repair.Bucket)!;
        // With the tree that becomes whole, that is still below the ceiling.
        var othersBytesMax = Shares.StartOf(MemoryPressure.High) + (Shares.OfBatch / 2);
        var hasBegun = (repair.Detours ??= new()).TryBegin(bucket, [.. CopiedOf(bucket)], repair.After!.Value.Workflow, othersBytesMax);
        repair.Detours.InVainAtBytes = hasBegun ? null : HeldBytes;
        return hasBegun;
    }

    /// <summary>The same for pages that wait. Looking is costly, so that is done again only once memory has been freed.</summary>
    public bool TryDetourAgain(RepairExchange exchange, BucketRepair repair) =>
        (repair.Detours?.InVainAtBytes is not { } bytes || HeldBytes + Shares.OfLeastBatch <= bytes) && TryDetour(exchange, repair);

    /// <summary>
    /// After a restart a page may wait for packs, which need the room of what can be sealed only by its context. It comes again and again
    /// while they have none.
    /// </summary>
    public void BeforeMerge(NodeId from, DeltaFrame page)
    {
        if (!SealsPages || page is not { Context: { } theirs, Cells: [var first, ..] } || store.Find(page.Bucket) is not { } bucket) return;
        var known = bucket.Copying ?? new CopyProgress(from, theirs, first.Key.Workflow, null);
        var sinceTicks = known.HeldUpSinceTicks ?? call.Now.Ticks;
        bucket.Copying = known with { From = from, Theirs = theirs, HeldUpSinceTicks = sinceTicks };
        if (call.Now.Since(sinceTicks) >= Patience) Warn(page.Bucket);
    }

    /// <summary>True, with a warning, where a page must not be merged. Each new exchange of a full node would otherwise bring one more.</summary>
    public bool Refuses(DeltaFrame page)
    {
        if (store.Commons.Pressure < MemoryPressure.Exhausted || NewBytesOf(page) == 0) return false;
        Warn(page.Bucket);
        return true;
    }

    /// <summary>What a page has of workflows that are new here. Tombstones and the ends of known ones are what empties a full node.</summary>
    public int NewBytesOf(DeltaFrame page)
    {
        var bucket = store.Find(page.Bucket);
        return page.Cells.Where(static cell => cell.Key.Kind != CellKind.Tombstone)
            .GroupBy(static cell => cell.Key.Workflow)
            .Where(cells => bucket?.Find(cells.Key) is not { } known || IsNew(known, bucket))
            .Sum(static cells => cells.Sum(DeltaFrame.BytesOf));
    }

    /// <summary>Tells the operator that copying has stopped, unless that was just done.</summary>
    public void Warn(int bucket)
    {
        if (call.Now.Ticks < _warnTicks) return;
        _warnTicks = call.Now.After(Patience);
        call.Outbox.Notify(new CopyLacksMemory(bucket, HeldBytes, Shares.Bytes));
    }

    private bool Pauses(RepairExchange exchange) => IsSealingForRoom && call.Now.Since(exchange.AskedTicks) < PauseMax;

    private bool WaitsForDisk(RepairExchange exchange) => store.Commons.Use.AwaitsCheckpoint
        || (store.History.IsDiskShort && exchange.CopiedBytes >= ShortDiskBytes);

    // Any answer may be a full page. One is always asked for, or a full node would not repair.
    private bool HasRoomForPage(RepairExchange exchange) =>
        exchange.AskedCount < Math.Max(1, (Shares.StartOf(MemoryPressure.Critical) - HeldBytes) / PageBytes);

    // The memory of the workflows that are new here, except for the tree of one of them.
    private long CopiedBytesOf(int number, WorkflowId? except)
    {
        if (store.Find(number) is not { } bucket) return 0;
        var root = except is { } id ? bucket.Find(id)?.RootId : null;
        return CopiedOf(bucket).Where(cells => cells.RootId != root).Sum(static cells => cells.HeldBytes);
    }

    private static IEnumerable<WorkflowCells> CopiedOf(Bucket bucket) => bucket.Workflows.Where(cells => IsNew(cells, bucket));

    private static bool IsNew(WorkflowCells cells, Bucket bucket)
    {
        foreach (var write in cells.LastWrites)
        {
            if (bucket.Context.Contains(new Dot(write.Writer, write.FirstSeq))) return false;
        }

        return !bucket.IsLoaded(cells.Id.Place);
    }
}
