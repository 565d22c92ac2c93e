using System.Collections.Immutable;
using MessagePack;
using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Sealing;

namespace Swim.Simulation.Nodes;

/// <summary>
/// Keeps a copy of everything that a simulated machine has archived to its history files, outside the reach of injected faults. Checkers
/// use it to see a bucket as if nothing had been archived: its cells in memory, plus those of the archive entries that its index lists.
/// </summary>
internal sealed class PackCopies
{
    // Caches the result of WithArchivedCells for each bucket number, with the bucket and the version that it was built from.
    private readonly Dictionary<int, (Bucket Of, (long, long, long, ulong) Stand, Bucket Whole)> _wholes = [];
    private readonly SharedDefinitions _definitions = new();

    /// <summary>
    /// The cells of each archive entry, by file number and then by position in the file. A simulated backup saves this together with the
    /// disk.
    /// </summary>
    public ImmutableDictionary<int, List<IReadOnlyList<Cell>>> Files { get; set; } = [];

    public void Add(WriteFile write) =>
        Files = Files.SetItem(write.File, [.. write.Content.Blocks.SelectMany(static block => block).Select(static pack => pack.ToList())]);

    /// <summary>Adds the history files on a disk that no node of this run has written, such as restored files.</summary>
    public void AddAll(HistoryDisk disk, IReadOnlySet<string> damaged)
    {
        foreach (var file in disk.ReadTables().Where(file => file.Table is not null && !damaged.Contains(file.Name)).ToList())
            Add(file.Number, Enumerable.Range(0, file.Table!.FirstPacks.Length).Select(block => (ReadOnlyMemory<byte>)disk.ReadBlock(file, block)));
    }

    /// <summary>Returns a copy of the bucket that also contains its archived cells.</summary>
    public Bucket WithPacks(Bucket bucket)
    {
        var stand = (bucket.Version, bucket.Context.Version, bucket.Sealed!.Changes, bucket.Forgotten.Floor.Value);
        if (_wholes.TryGetValue(bucket.Number, out var known) && known.Of == bucket && known.Stand == stand) return known.Whole;
        var whole = new Bucket(bucket.Number, new Commons { Definitions = _definitions });
        foreach (var cell in bucket.Sealed.All.SelectMany(pack => Files[pack.File.Number][pack.Ordinal]).Concat(bucket.Unsealed))
            whole.Merge(cell);
        whole.Context.Merge(bucket.Context);
        whole.Forgotten.Raise(bucket.Forgotten.Floor);
        whole.Forgotten.SetAside(bucket.Forgotten.Aside);
        _wholes[bucket.Number] = (bucket, stand, whole);
        return whole;
    }

    private void Add(int file, IEnumerable<ReadOnlyMemory<byte>> blocks)
    {
        var packs = new List<IReadOnlyList<Cell>>();
        foreach (var block in blocks)
        {
            var reader = new MessagePackReader(block);
            while (!reader.End)
            {
                var pack = new MessagePackReader(reader.ReadBytes()!.Value);
                packs.Add(DeltaFrameCodec.Read(ref pack).Cells);
            }
        }

        Files = Files.SetItem(file, packs);
    }
}
