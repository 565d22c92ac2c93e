using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Applies the garbage collector's time limits to the summary rows of a history file, to find workflows and tombstones that may have
/// expired. The files don't store expiry times, because the retention setting can change. <c>NowMs</c> is the time by the slowest member's
/// clock. <paramref name="HorizonMs"/> is the time up to which this node has received every member's writes, and nothing later can be
/// deleted.
/// </summary>
internal sealed record ExpiryThresholds(long NowMs, long HorizonMs, ForgettingOptions Options)
{
    private long RetentionMs => (long)Options.Retention.TotalMilliseconds;

    public bool MayHaveExpired(HistoryTable table) =>
        Enum.GetValues<SectionKind>().Any(kind => MayHaveExpired(kind, table.Sections[(int)kind]));

    public bool MayHaveExpired(SectionKind kind, RowSection section) => kind == SectionKind.Tombstones
        ? section.EarliestLastWriteMs < HorizonMs
        : section.EarliestLastWriteMs < Math.Min(NowMs - RetentionMs, HorizonMs) || section.EarliestExpiryMs < NowMs
            || (kind == SectionKind.Unsuccessful && MayHaveExpiredKeptRows(section));

    public bool IsExpired(HistoryRow row)
    {
        if (row.LastWriteMs >= HorizonMs) return false;
        if (row.Section == SectionKind.Tombstones) return true;

        // A child is deleted with its parent, so only top-level workflows expire.
        return !row.Kind.IsChild && NowMs - row.ListPosition.Created.PhysicalMs > 2 * Options.Grace.TotalMilliseconds
            && NowMs - row.LastWriteMs > row.EffectiveRetentionMs(Options);
    }

    // A section's times omit the failures that were kept by default, which expire after all if a retention has been set since. If the
    // section has other rows, their expiry causes the search.
    private bool MayHaveExpiredKeptRows(RowSection section) =>
        !Options.KeepsFailures && section is { NewestByBlock.Count: > 0, EarliestLastWriteMs: long.MaxValue }
        && NowMs - section.Oldest.PhysicalMs > Options.LongestRetention.TotalMilliseconds;
}

/// <summary>
/// Finds a history file's archive entries that may have expired, in file order. It considers workflows in the buckets that this node plans
/// (<paramref name="Planned"/>), and tombstones in the buckets that it owns (<paramref name="Owned"/>). It also finds the kept workflows in
/// the buckets that are <paramref name="Crowded"/> with writer IDs.
/// </summary>
internal sealed record FindExpiredJob(
    FileSnapshot Snapshot, ExpiryThresholds Thresholds, BucketSet Planned, BucketSet Owned, BucketSet Crowded)
    : HistoryJob<List<ArchiveAddress>>
{
    public override HistoryLane Lane => HistoryLane.Upkeep;

    protected override List<ArchiveAddress> Execute(HistoryDisk disk)
    {
        var expired =
            from kind in Enum.GetValues<SectionKind>()
            let reader = new RowReader(disk, Snapshot, kind)
            where Thresholds.MayHaveExpired(kind, reader.Section)
            from row in reader.ReadRows(kind == SectionKind.Tombstones ? Owned : Planned)
            where Thresholds.IsExpired(row)
            select row;
        var kept =
            from kind in Enum.GetValues<SectionKind>()
            where kind is not (SectionKind.Tombstones or SectionKind.Open) && !Crowded.IsEmpty
            from row in new RowReader(disk, Snapshot, kind).ReadRows(Crowded)
            where row.RetentionMs is HistoryRow.KeptByDefault or HistoryRow.Forever
            select row;
        var addresses = expired.Concat(kept).Select(row => new ArchiveAddress(row.Bucket, Snapshot.File, row.EntryOrdinal));
        return [.. addresses.Distinct().OrderBy(static address => address.Ordinal)];
    }
}
