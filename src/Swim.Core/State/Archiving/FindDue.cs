using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Sealing.Rows;

namespace Swim.Core.Sealing;

/// <summary>
/// Applies the garbage collector's time limits to the summary rows of a history file, to find workflows and tombstones that may have
/// expired. The files don't store expiry times, because the retention setting can change. <paramref name="HorizonMs"/> is the time up to
/// which this node has received every member's writes, and nothing later can be deleted.
/// </summary>
internal sealed record DueLimits(long NowMs, long HorizonMs, ForgettingOptions Forgetting)
{
    private long RetentionMs => (long)Forgetting.Retention.TotalMilliseconds;

    public bool MayHaveDue(HistoryTable table) => Enum.GetValues<SectionKind>().Any(kind => MayHaveDue(kind, table.Sections[(int)kind]));

    public bool MayHaveDue(SectionKind kind, RowSection section) => kind == SectionKind.Tombstones
        ? section.FirstWriteMs < HorizonMs
        : section.FirstWriteMs < Math.Min(NowMs - RetentionMs, HorizonMs) || section.FirstExpiryMs < NowMs;

    public bool IsDue(HistoryRow row)
    {
        if (row.LastWriteMs >= HorizonMs) return false;
        if (row.Section == SectionKind.Tombstones) return true;

        // A child is deleted with its parent, so only top-level workflows expire.
        return !row.Kind.IsChild && NowMs - row.Place.Created.PhysicalMs > 2 * Forgetting.Grace.TotalMilliseconds
            && NowMs - row.LastWriteMs > row.RetentionMsUnder(Forgetting);
    }
}

/// <summary>
/// Finds a history file's archive entries that may have expired, in file order. It considers workflows in the buckets that this node plans
/// (<paramref name="Planned"/>), and tombstones in the buckets that it owns (<paramref name="Owned"/>).
/// </summary>
internal sealed record FindDue(FileSnapshot Snapshot, DueLimits Limits, BucketSet Planned, BucketSet Owned) : HistoryJob<List<PackAddress>>
{
    public override HistoryLane Lane => HistoryLane.Upkeep;

    protected override List<PackAddress> Work(HistoryDisk disk)
    {
        var due =
            from kind in Enum.GetValues<SectionKind>()
            let reader = new RowReader(disk, Snapshot, kind)
            where Limits.MayHaveDue(kind, reader.Section)
            from row in reader.Rows(kind == SectionKind.Tombstones ? Owned : Planned)
            where Limits.IsDue(row)
            select new PackAddress(row.Bucket, Snapshot.File, row.Pack);
        return [.. due.Distinct().OrderBy(static address => address.Ordinal)];
    }
}
