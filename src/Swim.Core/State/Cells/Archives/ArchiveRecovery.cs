using MessagePack;

namespace Swim.Core.State;

/// <summary>
/// Loads archive entries (archived workflow trees) synchronously while the log is replayed, when blocking on the disk delays no caller. If
/// <paramref name="disk"/> is null, as it is after startup, no entry is read.
/// </summary>
internal sealed class ArchiveRecovery(StoreResources resources, HistoryDisk? disk)
{
    /// <summary>The buckets whose checkpoint block was read to its end, and whose archive index is therefore known.</summary>
    public HashSet<int> IndexedBuckets { get; } = [];

    /// <summary>Reads the archive index at the end of a bucket's checkpoint block, if there is one.</summary>
    public void ReadIndex(ref MessagePackReader reader, Bucket bucket)
    {
        // A bucket is read twice only if the checkpoint's manifest is lost. The later block contains everything that the earlier one did,
        // and may have archived some of it.
        bucket.DropArchive();
        IndexedBuckets.Add(bucket.Number);
        if (reader.End) return;
        bucket.AdoptArchive(BucketArchive.Read(ref reader, bucket.Number, resources));

        // Cells in memory can belong to an entry of the new index, and an entry must never be only partly in memory.
        var places = bucket.CellsAndTombstones.Select(static cell => cell.Key.Workflow.Place).Distinct();
        Load(bucket, [.. places.SelectMany(bucket.Archive!.EntriesAt)]);
    }

    /// <summary>
    /// Loads the entries with these placement hashes (first halves of workflow IDs), which a log record is about to change.
    /// </summary>
    public void LoadAt(Bucket? bucket, IEnumerable<ulong> places)
    {
        if (bucket is { HasArchivedEntries: true }) Load(bucket, [.. places.Where(bucket.MustLoad).SelectMany(bucket.Archive!.EntriesAt)]);
    }

    /// <summary>Wakes the dormant runs that have this placement hash in an ID or as the hash of their key.</summary>
    public void WakeAt(Bucket? bucket, ulong place)
    {
        if (bucket?.HasDormantAt(place) != true) return;
        Load(bucket, [.. bucket.Archive!.EntriesAt(place).Where(static address => address.File.IsDormant)]);
        bucket.TryWakeAt(place);
    }

    /// <summary>Moves all of a bucket's archived workflows back into memory. Returns the number of entries that can't be read.</summary>
    public int UnarchiveAll(Bucket bucket)
    {
        if (bucket.Archive is null) return 0;
        Load(bucket, [.. bucket.Archive.All]);
        bucket.Unarchive(static _ => true);
        resources.History.LoadedEntries.Clear();

        // The entries that remain in the index are those that couldn't be loaded.
        return bucket.Archive.All.Count();
    }

    private void Load(Bucket bucket, List<ArchiveAddress> addresses)
    {
        if (disk is null) return;
        foreach (var address in addresses.Where(address => address.IsAlive && !bucket.IsLoaded(address)))
        {
            if (disk.ReadEntry(address) is { } entry) bucket.Load(entry);
            else resources.History.SuspectedBuckets.Add(bucket.Number);
        }
    }
}
