using System.ComponentModel;
using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Storage;

namespace Swim.Core.Sealing;

/// <summary>
/// Implements <c>swim log unseal</c>, which reverses archiving (called sealing in released names) on a stopped node. It moves the archived
/// workflows from history files back into the checkpoint, so that release 0.3, which has no history files, can read the directory. It needs
/// as much memory as a node of that release would. After a crash, the directory is either unchanged, or converted with some obsolete files
/// left over.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Unsealing
{
    /// <summary>
    /// Converts the directory, and returns the number of workflows that it has moved out of history files. Throws
    /// <see cref="CorruptLogException"/> without converting anything if any data is damaged, and <see cref="DiskException"/> if the disk
    /// fails.
    /// </summary>
    public static long Run(IDisk disk, NodeId owner) => Run(disk, owner, MemoryShares.Unbounded);

    /// <summary>
    /// Converts the directory within a memory limit. Throws <see cref="InsufficientMemoryException"/> without converting anything if the
    /// workflows need more.
    /// </summary>
    internal static long Run(IDisk disk, NodeId owner, long memoryBytes)
    {
        var store = new CellStore(new HybridLogicalClock());
        store.ReadHistoryFrom(disk);
        using var log = CellLog.Open(disk, new CellLogOptions { Owner = owner }, store.Receiver, out var report);
        if (report.DamagedBuckets > 0) throw new CorruptLogException("checkpoint", 0, "some buckets are damaged");
        var workflows = store.Buckets.Sum(static bucket => (long)(bucket.Archive?.Totals.Workflows ?? 0));
        if (store.History.All.Count == 0) return 0;
        if (MeasureAllWorkflows(store, disk) is var bytes && bytes > memoryBytes)
            throw new InsufficientMemoryException($"Its workflows take {MemoryShares.Text(bytes)}.");

        // This is the conversion itself: `UnarchiveAll` moves a bucket's archived workflows into memory, and returns how many archive
        // entries it couldn't read.
        if (store.Buckets.Sum(store.ArchiveRecovery.UnarchiveAll) is > 0 and var unreadableCount)
            throw new CorruptLogException("history", 0, FormattableString.Invariant($"{unreadableCount} ended workflows cannot be read"));
        WriteCheckpoint(store, log);
        foreach (var name in disk.List().Where(static name => HistoryFile.NumberOf(name) is not null)) disk.Delete(name);

        // An earlier process may have left the swap file of the archive index, which is now useless too.
        IndexSwap.DeleteFrom(disk);
        disk.SyncDirectory();
        return workflows;
    }

    /// <summary>Synchronously writes a checkpoint with all changes in the store. The offline tools share this method.</summary>
    internal static void WriteCheckpoint(CellStore store, CellLog log)
    {
        // A checkpoint must cover a later record than the previous checkpoint did, so an empty record is appended first.
        var outbox = new Outbox();
        store.RequestCheckpoint();
        store.Commit(outbox);

        // The outbox has exactly one item, which is the request to append that record.
        var record = (Persist)outbox.Items[0];
        var checkpointer = new Checkpointer(store);
        checkpointer.Begin(log.Append(record.Record.Span, record.Buckets));
        var step = CheckpointStep.Written;
        while (step == CheckpointStep.Written) step = log.Write(checkpointer.Next(log.Position));
        if (step == CheckpointStep.GivenUp) throw new DiskFullException("The disk has no room for a checkpoint with all of the history.");
    }

    // Returns the memory that all workflows would need. With a limit of 0, each archive entry is measured without being kept in memory.
    private static long MeasureAllWorkflows(CellStore store, IDisk disk)
    {
        var files = new HistoryDisk(disk, store.Resources.Shares.OfPackCache);
        var entries = store.Buckets.SelectMany(static bucket => bucket.Archive?.All.Where(address => !bucket.IsLoaded(address)) ?? []);
        return store.Resources.Memory.Bytes + entries.Sum(address => files.ReadEntry(address, null, maxBytes: 0)?.MemoryBytes ?? 0);
    }
}
