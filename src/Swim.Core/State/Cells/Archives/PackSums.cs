using MessagePack;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Cells.Packs;

/// <summary>
/// The digest, counts and writers of one archive entry (an archived workflow tree), or the sum of these over many entries. A bucket keeps
/// the totals of its entries, so that it can compare itself with other replicas without reading history files.
/// </summary>
internal sealed class PackSums
{
    private const int Fields = 6;

    // Sorted by writer ID.
    private readonly List<NamedWriter> _writers = [];

    /// <summary>The entries' contribution to <see cref="Bucket.Digest"/>.</summary>
    public UInt128 Digest { get; private set; }

    /// <summary>The number of cells, excluding tombstones.</summary>
    public int Cells { get; private set; }

    public int Workflows { get; private set; }

    public int Tombstones { get; private set; }

    /// <summary>The writer IDs that the cells refer to, as in <see cref="Bucket.NamedWriters()"/>.</summary>
    public IEnumerable<ulong> Writers => _writers.Select(static writer => writer.Id);

    /// <summary>The highest write of each writer that has a cell in the entries.</summary>
    public IEnumerable<Dot> HighestWrites =>
        _writers.Where(static writer => writer.Highest > 0).Select(static writer => new Dot(writer.Id, writer.Highest));

    public static PackSums Read(ref MessagePackReader reader)
    {
        reader.ExpectFields(Fields);
        var sums = new PackSums
        {
            Digest = new UInt128(reader.ReadUInt64(), reader.ReadUInt64()),
            Cells = reader.ReadIndex(),
            Workflows = reader.ReadIndex(),
            Tombstones = reader.ReadIndex(),
        };
        sums._writers.AddRange(reader.ReadList(static (ref from) =>
        {
            from.ExpectFields(3);
            return new NamedWriter(from.ReadUInt64(), from.ReadIndex(), from.ReadUInt64());
        }));
        return sums;
    }

    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(Fields);
        writer.Write((ulong)(Digest >> 64));
        writer.Write((ulong)Digest);
        writer.Write(Cells);
        writer.Write(Workflows);
        writer.Write(Tombstones);
        writer.WriteList(_writers, static (ref to, named) =>
        {
            to.WriteArrayHeader(3);
            to.Write(named.Id);
            to.Write(named.Packs);
            to.Write(named.Highest);
        });
    }

    /// <summary>
    /// Returns true if a replica with this causal context has certainly seen every write of the entries. It can return false even if the
    /// replica has seen them.
    /// </summary>
    public bool IsWithin(DotContext context) => _writers.TrueForAll(writer => context.SeenUpTo(writer.Id) >= writer.Highest);

    public void Add(PackSums other)
    {
        Digest = unchecked(Digest + other.Digest);
        Cells += other.Cells;
        Workflows += other.Workflows;
        Tombstones += other.Tombstones;
        foreach (var writer in other._writers) Count(writer);
    }

    /// <summary>
    /// Subtracts the totals of an entry. A writer's highest write isn't lowered, and stays until no entry refers to that writer.
    /// </summary>
    public void Subtract(PackSums other)
    {
        Digest = unchecked(Digest - other.Digest);
        Cells -= other.Cells;
        Workflows -= other.Workflows;
        Tombstones -= other.Tombstones;
        if (Assertions.Enabled)
            Assertions.Check(Cells >= 0 && Workflows >= 0 && Tombstones >= 0, "an archive entry is subtracted from the totals only once");
        foreach (var writer in other._writers) Count(writer with { Packs = -writer.Packs });
    }

    private void Count(NamedWriter more)
    {
        var at = 0;
        while (at < _writers.Count && _writers[at].Id < more.Id) at++;
        if (at == _writers.Count || _writers[at].Id != more.Id) _writers.Insert(at, new NamedWriter(more.Id, 0, 0));
        _writers[at] = new NamedWriter(more.Id, _writers[at].Packs + more.Packs, Math.Max(_writers[at].Highest, more.Highest));
        if (_writers[at].Packs <= 0) _writers.RemoveAt(at);
    }

    // A writer, the number of entries that refer to it, and its highest sequence number in them (0 if it wrote none of their cells).
    private readonly record struct NamedWriter(ulong Id, int Packs, ulong Highest);

    /// <summary>Computes the totals of one entry. The cells must be added in the order of their keys.</summary>
    public sealed class Builder
    {
        private readonly PackSums _sums = new();
        private readonly HashSet<ulong> _named = [];
        private readonly Dictionary<ulong, ulong> _highest = [];
        private WorkflowId? _last;

        public void Add(Cell cell)
        {
            Bucket.AddNamedWriters(cell, _named);
            _highest[cell.Dot.Writer] = Math.Max(_highest.GetValueOrDefault(cell.Dot.Writer), cell.Dot.Seq);
            var isFirst = _last != cell.Key.Workflow;
            _last = cell.Key.Workflow;
            if (cell.Key.Kind == CellKind.Tombstone)
            {
                _sums.Tombstones++;
                return;
            }

            _sums.Cells++;
            _sums.Digest = unchecked(_sums.Digest + cell.WideDigest);
            if (isFirst) _sums.Workflows++;
        }

        /// <summary>Returns the totals. Call this method once, after the last cell.</summary>
        public PackSums Build()
        {
            _sums._writers.AddRange(_named.Order().Select(id => new NamedWriter(id, 1, _highest.GetValueOrDefault(id))));
            return _sums;
        }
    }
}
