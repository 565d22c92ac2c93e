using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Storage;

namespace Swim.Core.Sealing;

/// <summary>
/// Puts the history of a stopped node back into its checkpoint, which release 0.3 can then read. It needs the memory that such a node does.
/// After a crash on the way the directory is as it was, or converted with some files left over.
/// </summary>
public static class Unsealing
{
    /// <summary>
    /// Gives how many workflows were sealed. Throws <see cref="CorruptLogException"/> where anything is damaged, and then converts nothing,
    /// and <see cref="DiskException"/>.
    /// </summary>
    public static long Run(IDisk disk, NodeId owner) => Run(disk, owner, MemoryShares.Unbounded);

    /// <summary>
    /// The same for a process with so much memory. Throws <see cref="InsufficientMemoryException"/> where the workflows take more, and then
    /// converts nothing.
    /// </summary>
    internal static long Run(IDisk disk, NodeId owner, long memoryBytes)
    {
        var store = new CellStore(new HybridLogicalClock());
        store.ReadHistoryFrom(disk);
        using var log = CellLog.Open(disk, new CellLogOptions { Owner = owner }, store.Receiver, out var report);
        if (report.DamagedBuckets > 0) throw new CorruptLogException("checkpoint", 0, "some buckets are damaged");
        var workflows = store.Buckets.Sum(static bucket => (long)(bucket.Sealed?.Sums.Workflows ?? 0));
        if (store.History.All.Count == 0) return 0;
        if (BytesOfAll(store, disk) is var bytes && bytes > memoryBytes)
            throw new InsufficientMemoryException($"Its workflows take {MemoryShares.Text(bytes)}.");
        if (store.Buckets.Sum(store.Packs.ThawAll) is > 0 and var lost)
            throw new CorruptLogException("history", 0, FormattableString.Invariant($"{lost} ended workflows cannot be read"));
        WriteCheckpoint(store, log);
        foreach (var name in disk.List().Where(static name => HistoryFile.NumberOf(name) is not null)) disk.Delete(name);
        IndexSwap.DeleteFrom(disk);
        disk.SyncDirectory();
        return workflows;
    }

    /// <summary>Saves all that has changed in a store, at once.</summary>
    internal static void WriteCheckpoint(CellStore store, CellLog log)
    {
        // A checkpoint must stand behind a later record than the last one did.
        var outbox = new Outbox();
        store.AskForCheckpoint();
        store.Commit(outbox);
        var record = (Persist)outbox.Items[0];
        var checkpointer = new Checkpointer(store);
        checkpointer.Begin(log.Append(record.Record.Span, record.Buckets));
        var step = CheckpointStep.Written;
        while (step == CheckpointStep.Written) step = log.Write(checkpointer.Next(log.Position));
        if (step == CheckpointStep.GivenUp) throw new DiskFullException("The disk has no room for a checkpoint with all of the history.");
    }

    // No pack is kept.
    private static long BytesOfAll(CellStore store, IDisk disk)
    {
        var files = new HistoryDisk(disk, store.Commons.Shares.OfPackCache);
        var packs = store.Buckets.SelectMany(static bucket => bucket.Sealed?.All.Where(address => !bucket.IsLoaded(address)) ?? []);
        return store.Commons.Memory.Bytes + packs.Sum(address => files.ReadPack(address, null, roomBytes: 0)?.HeldBytes ?? 0);
    }
}
