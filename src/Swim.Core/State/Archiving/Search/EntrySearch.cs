using Swim.Core.Api;
using Swim.Core.Contract;

namespace Swim.Core.State;

/// <summary>
/// The outcome of searching the archive entries of workflows whose rows lack searchable values, because a release before 0.8 wrote
/// them. <c>End</c> is the last position that was searched, or null for the end of the list.
/// </summary>
internal sealed record EntrySearch(HashSet<ListPlace> Matches, HashSet<HistoryFile> DamagedFiles, ListPlace? End)
{
    // Entries can be large, so their compressed size is limited as well as their number.
    private const long StoredBytesMax = 16 << 20;

    /// <summary>Searches the entries of up to <paramref name="entriesMax"/> workflows, from the job's position to its end.</summary>
    public static EntrySearch Run(HistoryDisk disk, ArchiveSearchJob job, int entriesMax)
    {
        var (rows, end) = (new List<(ListPlace Position, ArchiveAddress Address)>(), job.End);
        var damagedFiles = new HashSet<HistoryFile>();
        foreach (var reader in job.ReadersOf(disk).OrderByDescending(static reader => reader.Section.NewestByBlock[0]))
        {
            rows.AddRange((job with { End = end }).RowsWithoutValues(reader, entriesMax + 1, damagedFiles)
                .Select(row => (row.ListPosition, new ArchiveAddress(row.Bucket, reader.File, row.EntryOrdinal))));
            if (rows.Count > entriesMax) Truncate(entriesMax);
        }

        rows.Sort(ByPosition);
        if (CountWithinSize(rows.Select(static row => row.Address)) is var count && count < rows.Count) Truncate(count);
        var result = new EntrySearch([], damagedFiles, end);

        // Neighboring entries share a block, which is then decompressed only once.
        foreach (var (position, address) in rows.OrderBy(static row => (row.Address.File.Number, row.Address.Ordinal)))
        {
            var candidates = disk.Scan(address, (cells, _) => SearchCandidate.InArchiveEntry(position, cells).ToList());
            if (candidates is null) damagedFiles.Add(address.File);
            else if (candidates.Exists(candidate => candidate.Matches(job.Text!))) result.Matches.Add(position);
        }

        return result;

        void Truncate(int length)
        {
            rows.Sort(ByPosition);
            rows.RemoveRange(length, rows.Count - length);
            end = rows[^1].Position;
        }

        static int ByPosition((ListPlace Position, ArchiveAddress) left, (ListPlace Position, ArchiveAddress) right) =>
            left.Position.CompareTo(right.Position);
    }

    // The first entry always counts, so that a search advances.
    private static int CountWithinSize(IEnumerable<ArchiveAddress> addresses)
    {
        var (blocks, bytes, count) = (new HashSet<(HistoryFile, int)>(), 0L, 0);
        foreach (var (_, file, ordinal) in addresses.TakeWhile(_ => bytes < StoredBytesMax))
        {
            var (block, ends) = (file.Table!.BlockOf(ordinal), file.Table.BlockEnds);
            if (blocks.Add((file, block))) bytes += ends[block] - (block == 0 ? 0 : ends[block - 1]);
            count++;
        }

        return count;
    }
}
