using System.Collections;
using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Sealing.Rows;

namespace Swim.Core.Sealing;

/// <summary>
/// Rebuilds the archive index of buckets that have lost it with a damaged checkpoint, by reading the history files. It runs after the log
/// has been replayed, on a node that has no other owner to copy from. A file doesn't record which of its entries are obsolete, so the
/// newest information about a workflow wins: first the log, and then the newest file. See docs/internals/history.md.
/// </summary>
internal sealed class IndexRebuild(CellStore store, HistoryDisk disk)
{
    /// <summary>Rebuilds the indexes, and returns the number of recovered workflows.</summary>
    public long Run()
    {
        if (store.History.All.Count == 0) return 0;
        var lost = new BucketSet();
        foreach (var bucket in store.OpenUnindexed().Where(static bucket => bucket.Number != Buckets.System)) lost.Add(bucket.Number);
        return store.History.All.Reverse().SelectMany(file => PacksIn(file, lost))
            .Sum(address => disk.ReadOutline(address) is { } outline && TryTake(address, outline) ? (long)outline.Sums.Workflows : 0);
    }

    private List<PackAddress> PacksIn(HistoryFile file, BucketSet buckets)
    {
        if (file.Table is not { } table) return [];
        var (all, found) = (new FileSnapshot(file, new BitArray(table.Packs, true)), new HashSet<PackAddress>());
        foreach (var kind in Enum.GetValues<SectionKind>())
        {
            try
            {
                found.UnionWith(new RowReader(disk, all, kind).Rows(buckets).Select(row => new PackAddress(row.Bucket, file, row.Pack)));
            }
            catch (UnreadableHistoryException)
            {
                // The rows before the damage are still used, and so are the other sections.
            }
        }

        return [.. found.OrderBy(static address => address.Ordinal)];
    }

    private bool TryTake(PackAddress address, PackOutline outline)
    {
        var (bucket, places) = (store.Find(address.Bucket)!, outline.Places);
        if (places.Any(place => HasLater(bucket, place))) return false;
        // No other owner can supply the earlier writes, and an archived write must not be beyond a gap in the causal context.
        foreach (var write in outline.Sums.HighestWrites) bucket.Context.AddRange(write.Writer, 1, write.Seq);
        if (places.All(place => bucket.WorkflowsAt(place).Count == 0))
        {
            if (bucket.Sealed is null) bucket.Adopt(new SealedPart(bucket.Number, store.Commons));
            bucket.Seal(address, outline, bucket.Version);
            return true;
        }

        // The log has changed the workflow, which would have unarchived its entry. So the entry's cells are merged into memory.
        if (disk.ReadPack(address) is not { } pack) return false;
        foreach (var cell in pack.Cells) bucket.Merge(cell);
        return true;
    }

    // Returns true if a tombstone, a submission or an already recovered entry has this placement hash (the first half of a workflow ID).
    private bool HasLater(Bucket bucket, ulong place) => bucket.Forgotten.FirstAt(place) is not null
        || bucket.WorkflowsAt(place).Exists(static workflow => workflow.Submission is not null)
        || (bucket.Sealed?.At(place) ?? []).Any(address => disk.ReadOutline(address)?.Places.Contains(place) == true);
}
