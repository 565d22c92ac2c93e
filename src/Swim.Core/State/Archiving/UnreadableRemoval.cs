using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Clocks;
using Swim.Core.Primitives;
using Swim.Core.Storage;
using Swim.Core.Workflows;

namespace Swim.Core.Sealing;

/// <summary>
/// Takes the packs that cannot be read out of the index of a stopped node, which must be their only owner. Their writes still count as
/// seen, as those of a deleted workflow do. After a crash on the way the directory is as it was, or done with some files left over.
/// </summary>
internal static class UnreadableRemoval
{
    private const long IndexBytes = 16 << 20;

    /// <summary>Gives how many workflows were given up, children included.</summary>
    /// <param name="disk">The directory.</param>
    /// <param name="owner">Its node.</param>
    /// <param name="memoryBytes">What that node may use.</param>
    /// <exception cref="CorruptLogException">The log or the checkpoint is damaged. Nothing was changed.</exception>
    /// <exception cref="DiskException">The medium is full or has failed.</exception>
    public static long Run(IDisk disk, NodeId owner, long memoryBytes)
    {
        var store = new CellStore(new HybridLogicalClock(), new Commons(LanguageLevel.Spoken, memoryBytes, new IndexLimits(IndexBytes)));
        using var swap = store.Commons.Index.Swap = new IndexSwap(disk);
        store.ReadHistoryFrom(disk);
        using var log = CellLog.Open(disk, new CellLogOptions { Owner = owner }, store.Receiver, out var report);
        if (report.DamagedBuckets > 0) throw new CorruptLogException("checkpoint", 0, "some buckets are damaged");
        var files = new HistoryDisk(disk, store.Commons.Shares.OfPackCache);
        var (workflows, damaged) = (0L, new HashSet<HistoryFile>());
        foreach (var bucket in store.Buckets.Where(static bucket => bucket.HasSealed))
        {
            var counted = Counted.Of([.. bucket.Sealed!.All], files);
            if (counted.Unreadable.Count == 0) continue;
            workflows += bucket.Sealed.Sums.Workflows - counted.Sums.Workflows;
            damaged.UnionWith(counted.Unreadable.Select(static address => address.File));
            bucket.LosePacks(counted.Unreadable, counted.Sums);
        }

        if (damaged.Count == 0) return 0;
        Unsealing.WriteCheckpoint(store, log);
        foreach (var name in disk.List().Intersect(damaged.Where(static file => file.IsDead).Select(static file => file.Name))) disk.Delete(name);
        disk.SyncDirectory();
        return workflows;
    }
}
