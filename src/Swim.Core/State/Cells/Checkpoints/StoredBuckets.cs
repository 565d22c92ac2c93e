using System.Buffers;
using System.Security.Cryptography;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>Summarizes one bucket as it is stored in a node's data directory.</summary>
/// <param name="Number">The bucket's number.</param>
/// <param name="Cells">The number of cells, excluding tombstones.</param>
/// <param name="Tombstones">The number of tombstones, each of which records a deleted workflow.</param>
/// <param name="CellsSha256">
/// The SHA-256 hash of the canonical bytes of all cells, including tombstones. It is equal on two nodes exactly when they store the same
/// cells.
/// </param>
/// <param name="ContextSha256">The SHA-256 hash of the canonical bytes of the causal context, which is the set of writes seen.</param>
internal sealed record StoredBucket(int Number, int Cells, int Tombstones, string CellsSha256, string ContextSha256);

/// <summary>
/// Inspects a node's data directory offline. It recovers the buckets in the same way as a starting node, but changes nothing on disk, so
/// that tools can verify a directory or compare replicas.
/// </summary>
internal static class StoredBuckets
{
    /// <summary>
    /// Returns the problems found in the files, and a summary of each bucket that has any state, in ascending order. Unreadable data is
    /// left out. Throws <see cref="DiskException"/> if the disk fails.
    /// </summary>
    public static (LogInspection Log, IReadOnlyList<StoredBucket> Buckets) Of(IDisk disk)
    {
        var (store, log) = Read(disk);
        return (log, [.. store.Buckets.Where(static bucket => bucket.IsInUse).ToList().Select(bucket => SummarizeAndDrop(store, bucket))]);
    }

    /// <summary>
    /// Returns the problems found in the log, the checkpoint, and the history files that the checkpoint needs. Throws the same exceptions
    /// as <see cref="Of(IDisk)"/>.
    /// </summary>
    public static LogInspection Verify(IDisk disk)
    {
        var log = LogInspection.Of(disk);

        // Only a checkpoint that refers to history files requires recovering the buckets, to learn which files are needed.
        return log.Checkpoint?.NamesHistory == true ? Read(disk).Log : log;
    }

    internal static (CellStore Store, LogInspection Log) Read(IDisk disk)
    {
        var store = new CellStore(new HybridLogicalClock());
        store.ReadHistoryFrom(disk);
        var log = LogInspection.Of(disk, store.Receiver with
        {
            OnRecord = (position, record) => RecoverOrThrow($"record {position}", () => store.Recover(record)),
            OnMeta = meta => RecoverOrThrow("the checkpoint", () => store.RecoverMeta(meta)),
            OnBlock = (bucket, block) => RecoverOrThrow($"bucket {bucket} of the checkpoint", () => store.RecoverBlock(block)),
        });
        var faults = store.History.All.Where(static file => !file.IsDead).Select(file => FindFault(disk, file)).OfType<LogFault>();
        return (store, log with { Faults = [.. log.Faults, .. faults] });
    }

    private static LogFault? FindFault(IDisk disk, HistoryFile history)
    {
        if (!disk.List().Contains(history.Name)) return new LogFault(history.Name, "the file is missing", RefusesStart: false);
        using var file = disk.Open(history.Name);
        return HistoryFormat.IsIntact(file, history.Number) ? null : new LogFault(history.Name, "a block is damaged", RefusesStart: false);
    }

    // Buckets are unarchived and dropped one at a time, because the whole history may not fit in memory.
    private static StoredBucket SummarizeAndDrop(CellStore store, Bucket bucket)
    {
        store.ArchiveRecovery.UnarchiveAll(bucket);
        bucket.DropArchive();
        var stored = Summarize(bucket);
        store.Drop(bucket.Number);
        return stored;
    }

    private static StoredBucket Summarize(Bucket bucket) => new(
        bucket.Number,
        bucket.CellCount,
        bucket.Tombstones.Count,
        HashOf((ref MessagePackWriter writer) =>
            DeltaFrameCodec.Write(ref writer, DeltaFrame.Repair(bucket.Number, [.. bucket.CellsAndTombstones], null))),
        HashOf((ref MessagePackWriter writer) => bucket.Context.Write(ref writer)));

    private static string HashOf(WriteAction write)
    {
        var buffer = new ArrayBufferWriter<byte>(4096);
        var writer = new MessagePackWriter(buffer);
        write(ref writer);
        writer.Flush();
        return Convert.ToHexStringLower(SHA256.HashData(buffer.WrittenSpan));
    }

    // Reports malformed content as a corrupt file, because a node wouldn't start with it either.
    private static void RecoverOrThrow(string description, Action recover)
    {
        try
        {
            recover();
        }
        catch (Exception exception) when (Malformed.IsParseError(exception))
        {
            throw new CorruptLogException("the log", 0, $"{description} has a valid checksum but malformed content: {exception.Message}");
        }
    }

    private delegate void WriteAction(ref MessagePackWriter writer);
}
