using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// A background I/O job that adds a namespace's archived top-level workflows to the dashboard's overview, by reading the summary rows of
/// history files. It counts only <c>ServedBuckets</c>, the buckets for which this node answers. The core must not touch the tally until the
/// job has finished.
/// </summary>
internal sealed record ArchiveCountJob(
    string Namespace, BucketSet ServedBuckets, IReadOnlyList<FileSnapshot> Files, DeclaredMarks Marks, OverviewTally Tally)
    : HistoryJob<ArchiveCountResult>
{
    public override HistoryLane Lane => HistoryLane.Searches;

    protected override ArchiveCountResult Execute(HistoryDisk disk)
    {
        var (rows, masker) = (0L, new ArchivedRowMasker(disk, Marks));
        foreach (var file in Files.Where(file => file.File.Table!.Buckets.Overlaps(ServedBuckets)))
        {
            if (rows > ArchiveSearchJob.RowsMax) return new ArchiveCountResult(null);
            rows += Count(disk, file, masker);
        }

        return new ArchiveCountResult(rows);
    }

    // An unreadable file is skipped, because an incomplete overview is more useful than none.
    private int Count(HistoryDisk disk, FileSnapshot file, ArchivedRowMasker masker)
    {
        try
        {
            return Count(new RowReader(disk, file, SectionKind.Unsuccessful), masker, isFailureSection: true)
                + Count(new RowReader(disk, file, SectionKind.Succeeded), masker, isFailureSection: false);
        }
        catch (UnreadableHistoryException)
        {
            return 0;
        }
    }

    // Returns the number of rows read. Unsuccessful workflows count for as long as they are retained, and successes only while they are
    // recent. A row's kind is its namespace, name and state.
    private int Count(RowReader reader, ArchivedRowMasker masker, bool isFailureSection)
    {
        if (reader.IsEmpty) return 0;
        var namespaces = reader.Kinds.Select(static kind => kind.Namespace).ToHashSet();
        foreach (var other in namespaces.Where(name => name != Namespace)) Tally.AddNamespace(other);
        if (!namespaces.Contains(Namespace) || (!isFailureSection && !Tally.IsRecent(reader.Section.LastFinishedMs))) return 0;
        foreach (var row in reader.ReadRows(ServedBuckets).Where(row => row.Kind.Namespace == Namespace && !row.Kind.IsChild))
        {
            // A finished workflow has the same state as its outcome and for display. The three task counts are 0, because the tally doesn't
            // use them.
            var summary = new RunSummary(Namespace, row.Kind.Name, row.Kind.State, row.Kind.State, 0, 0, 0, row.FinishedMs)
            {
                DelayEndMs = DelayEndOf(row),
            };
            var details = isFailureSection ? row.ReadDetails() : null;
            if (details?.Failure is { } failure && Tally.WouldShow(failure, row.FinishedMs))
                details = masker.Hide(reader.File, row, details);
            var concerns = ConcernFinder.OfState(row.Kind.State, details?.Facts);
            Tally.Add(row.ListPosition.Created.PhysicalMs, summary, details?.Failure, concerns);
        }

        return reader.RowsRead;
    }

    // The overview's time series shows a delayed job as scheduled until its delay ends. That matters only if the job was still open at the
    // end of an interval. Most workflows finish in the interval in which they were submitted, so their details needn't be decoded.
    private long DelayEndOf(in HistoryRow row)
    {
        var createdMs = row.ListPosition.Created.PhysicalMs;
        return Tally.WasOpen(createdMs, row.FinishedMs) ? createdMs + row.ReadDetails().DelayMs : 0;
    }
}

/// <summary>The number of rows that were read, or null if the job gave up because there were too many.</summary>
internal sealed record ArchiveCountResult(long? Rows);
