using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Sealing.Rows;

namespace Swim.Core.Sealing;

/// <summary>
/// The times by which the collector goes, as far as a row can answer them. Files have no due times: the retention may change.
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
        return !row.Kind.IsChild && NowMs - row.Place.Created.PhysicalMs > 2 * Forgetting.Grace.TotalMilliseconds
            && NowMs - row.LastWriteMs > row.RetentionMsUnder(Forgetting);
    }
}

/// <summary>
/// Finds the packs of a file, in its order, with workflows that are due in the buckets <paramref name="Planned"/>, or with tombstones that
/// are in those <paramref name="Owned"/>.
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
