using System.Collections;
using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Sealing.Rows;

namespace Swim.Core.Sealing;

/// <summary>
/// Makes the index of buckets anew that have lost it with their part of the checkpoint, on a node without another owner. It runs after the
/// replay of the log. A file does not say which of its packs have died, so the latest that is known of a place wins: what the log has
/// brought, and then the newest file. Design: docs/internals/history.md.
/// </summary>
internal sealed class IndexRebuild(CellStore store, HistoryDisk disk)
{
    /// <summary>Gives how many workflows have come back.</summary>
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
                // The rows before the damage count, and so do the other sections.
            }
        }

        return [.. found.OrderBy(static address => address.Ordinal)];
    }

    private bool TryTake(PackAddress address, PackOutline outline)
    {
        var (bucket, places) = (store.Find(address.Bucket)!, outline.Places);
        if (places.Any(place => HasLater(bucket, place))) return false;
        // No other owner can supply the writes before them, and a pack must not lie beyond a gap in the context.
        foreach (var write in outline.Sums.HighestWrites) bucket.Context.AddRange(write.Writer, 1, write.Seq);
        if (places.All(place => bucket.WorkflowsAt(place).Count == 0))
        {
            if (bucket.Sealed is null) bucket.Adopt(new SealedPart(bucket.Number, store.Commons));
            bucket.Seal(address, outline, bucket.Version);
            return true;
        }

        // The log has changed the workflow, which would have thawed its pack.
        if (disk.ReadPack(address) is not { } pack) return false;
        foreach (var cell in pack.Cells) bucket.Merge(cell);
        return true;
    }

    private bool HasLater(Bucket bucket, ulong place) => bucket.Forgotten.FirstAt(place) is not null
        || bucket.WorkflowsAt(place).Exists(static workflow => workflow.Submission is not null)
        || (bucket.Sealed?.At(place) ?? []).Any(address => disk.ReadOutline(address)?.Places.Contains(place) == true);
}
