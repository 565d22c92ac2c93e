using System.Collections;
using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Sealing.Rows;

namespace Swim.Core.Sealing;

/// <summary>
/// Reads all packs of a bucket, and finds out when the retention of the unreadable ones ends. Their rows say so. Where those are damaged
/// too, the file's table says when its last workflow ended, which is enough unless some workflow has a retention of its own.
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
        var chosen = new BitArray(table.Packs);
        foreach (var pack in packs.Where(pack => pack.Ordinal < table.Packs)) chosen[pack.Ordinal] = true;
        return Enum.GetValues<SectionKind>().Max(kind => ExpiryOf(new RowReader(disk, new FileSnapshot(file, chosen), kind), kind));
    }

    private long ExpiryOf(RowReader reader, SectionKind kind)
    {
        var isDeleted = kind == SectionKind.Tombstones;
        try
        {
            // A child is deleted with its parent, whatever its own retention is.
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

/// <summary>The packs of a bucket, and when the retention of the last unreadable one ends, as a wall time.</summary>
internal sealed record FoundExpiry(Counted Counted, long ExpiryMs);
