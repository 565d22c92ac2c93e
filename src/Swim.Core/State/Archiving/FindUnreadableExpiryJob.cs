using System.Collections;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Reads all archive entries of a bucket, and determines when the retention of the unreadable entries ends. That time comes from their
/// summary rows. If those are damaged too, it comes from the latest finish time in the file's table, which suffices unless a workflow has
/// its own retention period or is a failure that would be kept.
/// </summary>
internal sealed record FindUnreadableExpiryJob(IReadOnlyList<ArchiveAddress> Addresses, ForgettingOptions Options)
    : HistoryJob<UnreadableExpiryResult>
{
    public const long Never = long.MaxValue;

    public override HistoryLane Lane => HistoryLane.Upkeep;

    protected override UnreadableExpiryResult Execute(HistoryDisk disk)
    {
        var recount = RecountResult.Of(Addresses, disk);
        var expiries = recount.Unreadable.GroupBy(static address => address.File).Select(entries => ExpiryOf(disk, entries.Key, entries));
        return new UnreadableExpiryResult(recount, expiries.DefaultIfEmpty().Max());
    }

    private long ExpiryOf(HistoryDisk disk, HistoryFile file, IEnumerable<ArchiveAddress> entries)
    {
        if (file.Table is not { } table) return Never;

        // Marking only the unreadable entries as live makes the reader return only their rows.
        var selected = new BitArray(table.EntryCount);
        foreach (var entry in entries.Where(entry => entry.Ordinal < table.EntryCount)) selected[entry.Ordinal] = true;
        return Enum.GetValues<SectionKind>().Max(kind => ExpiryOf(new RowReader(disk, new FileSnapshot(file, selected), kind), kind));
    }

    private long ExpiryOf(RowReader reader, SectionKind kind)
    {
        var isTombstoneSection = kind == SectionKind.Tombstones;
        try
        {
            // A child is deleted with its parent, regardless of its own retention period.
            return reader.ReadRows(BucketSet.All())
                .Select(row => row.LastWriteMs + (row.Kind.IsChild || isTombstoneSection ? 0 : RetentionMsOf(row)))
                .DefaultIfEmpty().Max();
        }
        catch (UnreadableHistoryException)
        {
            if (kind == SectionKind.Unsuccessful && Options.KeepsFailures) return Never;
            var defaultRetentionMs = isTombstoneSection ? 0 : (long)Options.LongestRetention.TotalMilliseconds;

            // `EarliestExpiryMs` is `long.MaxValue` if no workflow in the section has its own retention period.
            return reader.Section.EarliestExpiryMs == long.MaxValue ? reader.Section.LastFinishedMs + defaultRetentionMs : Never;
        }
    }

    // An unreadable failure can't get a `Kept` cell.
    private long RetentionMsOf(HistoryRow row) =>
        Options.KeepsFailures && row.RetentionMs == HistoryRow.NoRetention && KeptFailures.IsFailure(row.Kind.State)
            ? HistoryRow.Forever
            : row.EffectiveRetentionMs(Options);
}

/// <summary>
/// The recount of a bucket's archive entries, and the Unix time at which the retention of the last unreadable entry ends. That time is
/// <c>FindUnreadableExpiryJob.Never</c> if it can't be determined.
/// </summary>
internal sealed record UnreadableExpiryResult(RecountResult Recount, long ExpiryMs);
