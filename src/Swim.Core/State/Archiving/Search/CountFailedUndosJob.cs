using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>A background I/O job that counts each file's top-level workflows with a failed compensation, in the given buckets.</summary>
internal sealed record CountFailedUndosJob(IReadOnlyList<FileSnapshot> Files, BucketSet Planned) : HistoryJob<FailedUndoCounts>
{
    public override HistoryLane Lane => HistoryLane.Upkeep;

    protected override FailedUndoCounts Execute(HistoryDisk disk)
    {
        // A failed compensation always fails its workflow.
        var readers = Files.Select(file => new RowReader(disk, file, SectionKind.Unsuccessful)).ToList();
        var counts = readers.ConvertAll(Count);
        return new FailedUndoCounts(counts, readers.Sum(static reader => (long)reader.RowsRead));
    }

    // A damaged file is rewritten, and its workflows are then counted in their new file.
    private int? Count(RowReader reader)
    {
        try
        {
            if (reader.IsEmpty || !reader.MayHaveLabels([LabelFilter.HasFailedUndos])) return null;
            return reader.ReadRows(Planned).Count(static row => !row.Kind.IsChild && row.ReadDetails().Facts?.Rollback?.Failed > 0);
        }
        catch (UnreadableHistoryException)
        {
            return null;
        }
    }
}

/// <summary>
/// The count for each file, or null if it is unreadable or has no such workflow in any bucket, and the number of rows read.
/// </summary>
internal sealed record FailedUndoCounts(IReadOnlyList<int?> Counts, long Rows);
