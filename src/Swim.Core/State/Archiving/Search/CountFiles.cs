using Swim.Core.Api;
using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Runs;
using Swim.Core.Sealing.Rows;

namespace Swim.Core.Sealing.Search;

/// <summary>Adds the sealed workflows of a namespace to an overview. The core leaves the tally alone until the job is done.</summary>
internal sealed record CountFiles(string Namespace, BucketSet Served, IReadOnlyList<FileSnapshot> Files, OverviewTally Tally)
    : HistoryJob<RowsCounted>
{
    public override HistoryLane Lane => HistoryLane.Searches;

    protected override RowsCounted Work(HistoryDisk disk)
    {
        var rows = 0L;
        foreach (var file in Files.Where(file => file.File.Table!.Buckets.Overlaps(Served)))
        {
            if (rows > SearchFiles.RowsMax) return new RowsCounted(null);
            rows += Count(disk, file);
        }

        return new RowsCounted(rows);
    }

    // An overview without one file is of more use than none.
    private int Count(HistoryDisk disk, FileSnapshot file)
    {
        try
        {
            return Count(new RowReader(disk, file, SectionKind.Unsuccessful), countsOld: true)
                + Count(new RowReader(disk, file, SectionKind.Succeeded), countsOld: false);
        }
        catch (UnreadableHistoryException)
        {
            return 0;
        }
    }

    // Failures count as long as they are kept, and successes only while they are recent.
    private int Count(RowReader reader, bool countsOld)
    {
        if (reader.IsEmpty) return 0;
        var namespaces = reader.Kinds.Select(static kind => kind.Namespace).ToHashSet();
        foreach (var other in namespaces.Where(name => name != Namespace)) Tally.AddNamespace(other);
        if (!namespaces.Contains(Namespace) || (!countsOld && !Tally.IsRecent(reader.Section.LastEndMs))) return 0;
        foreach (var row in reader.Rows(Served).Where(row => row.Kind.Namespace == Namespace && !row.Kind.IsChild))
        {
            var summary = new RunSummary(Namespace, row.Kind.Name, row.Kind.State, row.Kind.State, 0, 0, 0, row.FinishedMs)
            {
                DelayEndMs = DelayEndOf(row),
            };
            var failure = countsOld ? row.ReadDetails().Failure : null;
            Tally.Add(row.Place.Created.PhysicalMs, summary, failure, ConcernFinder.OfEnd(row.Kind.State));
        }

        return reader.RowsRead;
    }

    // Most workflows end within the slot of their submission, and their details need not be read.
    private long DelayEndOf(in HistoryRow row)
    {
        var createdMs = row.Place.Created.PhysicalMs;
        return Tally.WasOpen(createdMs, row.FinishedMs) ? createdMs + row.ReadDetails().DelayMs : 0;
    }
}

/// <summary>How many rows were read. Null where the job has given up.</summary>
internal sealed record RowsCounted(long? Rows);
