using MessagePack;

namespace Swim.Core.Cells.Packs;

/// <summary>
/// Loads archive entries (archived workflow trees) synchronously while the log is replayed, when blocking on the disk delays no caller. If
/// <paramref name="disk"/> is null, as it is after startup, no entry is read.
/// </summary>
internal sealed class PackRecovery(Commons commons, HistoryDisk? disk)
{
    /// <summary>The buckets whose checkpoint block was read to its end, and whose archive index is therefore known.</summary>
    public HashSet<int> Indexed { get; } = [];

    /// <summary>Reads the archive index at the end of a bucket's checkpoint block, if there is one.</summary>
    public void ReadIndex(ref MessagePackReader reader, Bucket bucket)
    {
        // A bucket is read twice only if the checkpoint's manifest is lost. The later block contains everything that the earlier one did,
        // and may have archived some of it.
        bucket.DropPacks();
        Indexed.Add(bucket.Number);
        if (reader.End) return;
        bucket.Adopt(SealedPart.Read(ref reader, bucket.Number, commons));

        // Cells in memory can belong to an entry of the new index, and an entry must never be only partly in memory.
        var places = bucket.CellsAndTombstones.Select(static cell => cell.Key.Workflow.Place).Distinct();
        Load(bucket, [.. places.SelectMany(bucket.Sealed!.At)]);
    }

    /// <summary>
    /// Loads the entries with these placement hashes (first halves of workflow IDs), which a log record is about to change.
    /// </summary>
    public void LoadAt(Bucket? bucket, IEnumerable<ulong> places)
    {
        if (bucket is { HasSealed: true }) Load(bucket, [.. places.Where(bucket.MustLoad).SelectMany(bucket.Sealed!.At)]);
    }

    /// <summary>Moves all of a bucket's archived workflows back into memory. Returns the number of entries that can't be read.</summary>
    public int ThawAll(Bucket bucket)
    {
        if (bucket.Sealed is null) return 0;
        Load(bucket, [.. bucket.Sealed.All]);
        bucket.Thaw(static _ => true);
        commons.History.Loaded.Clear();
        return bucket.Sealed.All.Count();
    }

    private void Load(Bucket bucket, List<PackAddress> addresses)
    {
        if (disk is null) return;
        foreach (var address in addresses.Where(address => address.IsAlive && !bucket.IsLoaded(address)))
        {
            if (disk.ReadPack(address) is { } pack) bucket.Load(pack);
            else commons.History.SuspectedBuckets.Add(bucket.Number);
        }
    }
}
