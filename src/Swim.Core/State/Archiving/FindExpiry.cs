using System.Collections;
using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Sealing.Rows;

namespace Swim.Core.Sealing;

/// <summary>
/// Reads all archive entries of a bucket, and determines when the retention of the unreadable entries ends. That time comes from their
/// summary rows. If those are damaged too, it comes from the latest finish time in the file's table, which suffices unless a workflow has
/// its own retention period.
/// </summary>
internal sealed record FindExpiry(IReadOnlyList<PackAddress> Addresses, ForgettingOptions Forgetting) : HistoryJob<FoundExpiry>
{
    public const long Never = long.MaxValue;

    public override HistoryLane Lane => HistoryLane.Upkeep;

    protected override FoundExpiry Work(HistoryDisk disk)
    {
        var counted = Counted.Of(Addresses, disk);
        var expiries = counted.Unreadable.GroupBy(static address => address.File).Select(packs => ExpiryOf(disk, packs.Key, packs));
        return new FoundExpiry(counted, expiries.DefaultIfEmpty().Max());
    }

    private long ExpiryOf(HistoryDisk disk, HistoryFile file, IEnumerable<PackAddress> packs)
    {
        if (file.Table is not { } table) return Never;

        // Marking only the unreadable entries as live makes the reader return only their rows.
        var chosen = new BitArray(table.Packs);
        foreach (var pack in packs.Where(pack => pack.Ordinal < table.Packs)) chosen[pack.Ordinal] = true;
        return Enum.GetValues<SectionKind>().Max(kind => ExpiryOf(new RowReader(disk, new FileSnapshot(file, chosen), kind), kind));
    }

    private long ExpiryOf(RowReader reader, SectionKind kind)
    {
        var isDeleted = kind == SectionKind.Tombstones;
        try
        {
            // A child is deleted with its parent, regardless of its own retention period.
            return reader.Rows(BucketSet.All())
                .Select(row => row.LastWriteMs + (row.Kind.IsChild || isDeleted ? 0 : row.RetentionMsUnder(Forgetting)))
                .DefaultIfEmpty().Max();
        }
        catch (UnreadableHistoryException)
        {
            var usualMs = isDeleted ? 0 : (long)Forgetting.LongestRetention.TotalMilliseconds;
            return reader.Section.FirstExpiryMs == long.MaxValue ? reader.Section.LastEndMs + usualMs : Never;
        }
    }
}

/// <summary>
/// The recount of a bucket's archive entries, and the Unix time at which the retention of the last unreadable entry ends.
/// </summary>
internal sealed record FoundExpiry(Counted Counted, long ExpiryMs);
