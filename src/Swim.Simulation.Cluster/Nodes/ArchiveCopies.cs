using System.Collections.Immutable;
using MessagePack;
using Swim.Core.State;

namespace Swim.Simulation.Nodes;

/// <summary>
/// Keeps a copy of everything that a simulated machine has archived to its history files, outside the reach of injected faults. Checkers
/// use it to see a bucket as if nothing had been archived: its cells (units of replicated state) in memory, plus those of the archive
/// entries that its index lists.
/// </summary>
internal sealed class ArchiveCopies
{
    // Caches the result of WithArchivedCells for each bucket number, with the bucket and the version that it was built from.
    private readonly Dictionary<int, (Bucket Source, (long, long, long, ulong) Version, Bucket Merged)> _mergedByBucket = [];
    private readonly DefinitionCache _definitions = new();

    /// <summary>
    /// The cells of each archive entry, by file number and then by position in the file. A simulated backup saves this together with the
    /// disk.
    /// </summary>
    public ImmutableDictionary<int, List<IReadOnlyList<Cell>>> Files { get; set; } = [];

    public void Add(WriteFileJob write) => Files = Files.SetItem(write.FileNumber, [.. write.Content.Blocks.SelectMany(EntriesOf)]);

    /// <summary>Adds the history files on a disk that no node of this run has written, such as restored files.</summary>
    public void AddAll(HistoryDisk disk, IReadOnlySet<string> damaged)
    {
        foreach (var file in disk.ReadTables().Where(file => file.Table is not null && !damaged.Contains(file.Name)).ToList())
            Add(file.Number,
                Enumerable.Range(0, file.Table!.FirstOrdinals.Length).Select(block => (ReadOnlyMemory<byte>)disk.ReadBlock(file, block)));
    }

    /// <summary>Returns a copy of the bucket that also contains its archived cells.</summary>
    public Bucket WithArchivedCells(Bucket bucket)
    {
        var version = (bucket.Version, bucket.Context.Version, bucket.Archive!.ChangeCount, bucket.Tombstones.LowWaterMark.Value);
        if (_mergedByBucket.TryGetValue(bucket.Number, out var cached) && cached.Source == bucket && cached.Version == version)
            return cached.Merged;
        var merged = new Bucket(bucket.Number, new StoreResources { Definitions = _definitions });
        foreach (var entry in bucket.Archive.All) merged.MergeOverlapping(Files[entry.File.Number][entry.Ordinal]);
        merged.MergeOverlapping([.. bucket.UnarchivedCells]);
        merged.Context.Merge(bucket.Context);
        merged.Tombstones.RaiseLowWaterMark(bucket.Tombstones.LowWaterMark);
        merged.Tombstones.Quarantine(bucket.Tombstones.QuarantinedCells);
        _mergedByBucket[bucket.Number] = (bucket, version, merged);
        return merged;
    }

    private static IEnumerable<IReadOnlyList<Cell>> EntriesOf(PendingBlock block) =>
        block.Content is { } content ? Decode(content) : block.Entries.Select(static entry => entry.ToList());

    private static List<IReadOnlyList<Cell>> Decode(ReadOnlyMemory<byte> block)
    {
        var entries = new List<IReadOnlyList<Cell>>();
        var reader = new MessagePackReader(block);
        while (!reader.End)
        {
            var entry = new MessagePackReader(reader.ReadBytes()!.Value);
            entries.Add(DeltaFrameCodec.Read(ref entry).Cells);
        }

        return entries;
    }

    private void Add(int file, IEnumerable<ReadOnlyMemory<byte>> blocks) => Files = Files.SetItem(file, [.. blocks.SelectMany(Decode)]);
}
