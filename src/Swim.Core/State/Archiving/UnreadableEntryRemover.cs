using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Implements <c>swim log drop-unreadable</c>, which removes unreadable archive entries (archived workflow trees) from the index of a
/// stopped node. The node must be their only owner. Their writes stay in the causal context, as those of a deleted workflow do. After a
/// crash, the directory is either unchanged, or updated with some obsolete files left over.
/// </summary>
internal static class UnreadableEntryRemover
{
    // The part of the archive index that stays in memory. The rest goes to a swap file.
    private const long IndexBytes = 16 << 20;

    /// <summary>Removes the entries, and returns the number of workflows that were dropped, including children.</summary>
    /// <param name="disk">The node's data directory.</param>
    /// <param name="owner">The node's ID.</param>
    /// <param name="memoryBytes">The memory that the node may use.</param>
    /// <param name="level">The highest language level whose data can be read. Only the simulator changes it.</param>
    /// <exception cref="CorruptLogException">The log or the checkpoint is damaged. Nothing was changed.</exception>
    /// <exception cref="DiskException">The disk is full or has failed.</exception>
    public static long Run(IDisk disk, NodeId owner, long memoryBytes, int level = ClusterVersion.Latest)
    {
        var store = new CellStore(new HybridLogicalClock(), new StoreResources(level, memoryBytes, new IndexLimits(IndexBytes)));
        using var swap = store.Resources.IndexPages.Swap = new IndexSwap(disk);
        store.ReadHistoryFrom(disk);
        using var log = CellLog.Open(disk, new CellLogOptions { Owner = owner, Level = level }, store.Receiver, out var report);
        if (report.DamagedBuckets > 0) throw new CorruptLogException("checkpoint", 0, "some buckets are damaged");
        var files = new HistoryDisk(disk, store.Resources.Shares.OfPackCache);
        var (workflows, damagedFiles) = (0L, new HashSet<HistoryFile>());
        foreach (var bucket in store.Buckets.Where(static bucket => bucket.HasArchivedEntries))
        {
            var recount = RecountResult.Of([.. bucket.Archive!.All], files);
            if (recount.Unreadable.Count == 0) continue;
            workflows += bucket.Archive.Totals.Workflows - recount.Totals.Workflows;
            damagedFiles.UnionWith(recount.Unreadable.Select(static address => address.File));
            bucket.DropUnreadableEntries(recount.Unreadable, recount.Totals);
        }

        if (damagedFiles.Count == 0) return 0;
        OfflineCheckpoint.Write(store, log);
        foreach (var name in disk.List().Intersect(damagedFiles.Where(static file => file.IsDead).Select(static file => file.Name)))
            disk.Delete(name);
        disk.SyncDirectory();
        return workflows;
    }
}
