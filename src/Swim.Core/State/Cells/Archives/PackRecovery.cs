using MessagePack;

namespace Swim.Core.Cells.Packs;

/// <summary>Reads packs at once, while a log is opened and nobody waits. Without a <paramref name="disk"/> no pack is read.</summary>
internal sealed class PackRecovery(Commons commons, HistoryDisk? disk)
{
    /// <summary>The buckets whose block in the checkpoint was read to its end.</summary>
    public HashSet<int> Indexed { get; } = [];

    /// <summary>Takes the index that ends a bucket's block in a checkpoint, if there is one.</summary>
    public void ReadIndex(ref MessagePackReader reader, Bucket bucket)
    {
        // Only where the manifest is lost does a bucket come twice. The later block has all that the earlier one had, and may
        // have sealed some of it.
        bucket.DropPacks();
        Indexed.Add(bucket.Number);
        if (reader.End) return;
        bucket.Adopt(SealedPart.Read(ref reader, bucket.Number, commons));
        var places = bucket.CellsAndTombstones.Select(static cell => cell.Key.Workflow.Place).Distinct();
        Load(bucket, [.. places.SelectMany(bucket.Sealed!.At)]);
    }

    /// <summary>Loads what a record is about to change.</summary>
    public void LoadAt(Bucket? bucket, IEnumerable<ulong> places)
    {
        if (bucket is { HasSealed: true }) Load(bucket, [.. places.Where(bucket.MustLoad).SelectMany(bucket.Sealed!.At)]);
    }

    /// <summary>Brings all that is sealed of a bucket back into memory. Gives how many packs cannot be read.</summary>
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
