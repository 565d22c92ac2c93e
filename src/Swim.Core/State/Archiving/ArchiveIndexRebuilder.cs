using System.Collections;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Rebuilds the archive index of buckets that have lost it with a damaged checkpoint, by reading the history files. It runs after the log
/// has been replayed, on a node that has no other owner to copy from. A file doesn't record which of its entries are obsolete, so the
/// newest information about a workflow wins: first the log, and then the newest file. See docs/internals/history.md.
/// </summary>
internal sealed class ArchiveIndexRebuilder(CellStore store, HistoryDisk disk)
{
    /// <summary>Rebuilds the indexes, and returns the number of recovered workflows.</summary>
    public long Run()
    {
        if (store.History.All.Count == 0) return 0;
        var lostBuckets = new BucketSet();
        foreach (var bucket in store.OpenUnindexed().Where(static bucket => bucket.Number != Buckets.System))
            lostBuckets.Add(bucket.Number);

        // This query changes the store: `TryRecover` adds each entry to its bucket, newest file first.
        return store.History.All.Reverse().SelectMany(file => EntriesIn(file, lostBuckets))
            .Sum(address => disk.ReadOutline(address) is { } outline && TryRecover(address, outline) ? (long)outline.Totals.Workflows : 0);
    }

    private List<ArchiveAddress> EntriesIn(HistoryFile file, BucketSet buckets)
    {
        if (file.Table is not { } table) return [];

        // The index that knew which entries were live is lost, so all entries count as live here.
        var (snapshot, addresses) = (new FileSnapshot(file, new BitArray(table.EntryCount, true)), new HashSet<ArchiveAddress>());
        foreach (var kind in Enum.GetValues<SectionKind>())
        {
            try
            {
                addresses.UnionWith(new RowReader(disk, snapshot, kind).ReadRows(buckets)
                    .Select(row => new ArchiveAddress(row.Bucket, file, row.EntryOrdinal)));
            }
            catch (UnreadableHistoryException)
            {
                // The rows before the damage are still used, and so are the other sections.
            }
        }

        return [.. addresses.OrderBy(static address => address.Ordinal)];
    }

    private bool TryRecover(ArchiveAddress address, ArchiveOutline outline)
    {
        var (bucket, places) = (store.Find(address.Bucket)!, outline.Places);
        if (places.Any(place => HasNewerState(bucket, place))) return false;
        // No other owner can supply the earlier writes, and an archived write must not be beyond a gap in the causal context.
        foreach (var write in outline.Totals.HighestWrites) bucket.Context.AddRange(write.Writer, 1, write.Seq);
        if (places.All(place => bucket.WorkflowsAt(place).Count == 0))
        {
            if (bucket.Archive is null) bucket.AdoptArchive(new BucketArchive(bucket.Number, store.Resources));
            bucket.MoveToArchive(address, outline, bucket.Version);
            return true;
        }

        // The log has changed the workflow, which would have unarchived its entry. So the entry's cells are merged into memory.
        if (disk.ReadEntry(address) is not { } entry) return false;
        foreach (var cell in entry.Cells) bucket.Merge(cell);
        return true;
    }

    // Returns true if a tombstone, a submission or an already recovered entry has this placement hash (the first half of a workflow ID).
    private bool HasNewerState(Bucket bucket, ulong place) => bucket.Tombstones.FirstAt(place) is not null
        || bucket.WorkflowsAt(place).Exists(static workflow => workflow.Submission is not null)
        || (bucket.Archive?.EntriesAt(place) ?? []).Any(address => disk.ReadOutline(address)?.Places.Contains(place) == true);
}
