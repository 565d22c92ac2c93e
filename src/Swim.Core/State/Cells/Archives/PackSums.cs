using MessagePack;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Cells.Packs;

/// <summary>What a bucket has to know of packs without reading them. Those of one pack, or of many added up.</summary>
internal sealed class PackSums
{
    private const int Fields = 6;

    // Ascending.
    private readonly List<NamedWriter> _writers = [];

    /// <summary>Their share of <see cref="Bucket.Digest"/>.</summary>
    public UInt128 Digest { get; private set; }

    /// <summary>Without tombstones.</summary>
    public int Cells { get; private set; }

    public int Workflows { get; private set; }

    public int Tombstones { get; private set; }

    /// <summary>As <see cref="Bucket.NamedWriters()"/>.</summary>
    public IEnumerable<ulong> Writers => _writers.Select(static writer => writer.Id);

    /// <summary>The highest write of each writer that has a cell in them.</summary>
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

    /// <summary>True where whoever has this context has every write of the packs. It may be false although that is so.</summary>
    public bool IsWithin(DotContext context) => _writers.TrueForAll(writer => context.SeenUpTo(writer.Id) >= writer.Highest);

    public void Add(PackSums other)
    {
        Digest = unchecked(Digest + other.Digest);
        Cells += other.Cells;
        Workflows += other.Workflows;
        Tombstones += other.Tombstones;
        foreach (var writer in other._writers) Count(writer);
    }

    /// <summary>A writer's highest write stays until no pack names that writer.</summary>
    public void Subtract(PackSums other)
    {
        Digest = unchecked(Digest - other.Digest);
        Cells -= other.Cells;
        Workflows -= other.Workflows;
        Tombstones -= other.Tombstones;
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

    private readonly record struct NamedWriter(ulong Id, int Packs, ulong Highest);

    /// <summary>Adds up the cells of one pack, which ascend by key.</summary>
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

        /// <summary>To be called once, after the last cell.</summary>
        public PackSums Build()
        {
            _sums._writers.AddRange(_named.Order().Select(id => new NamedWriter(id, 1, _highest.GetValueOrDefault(id))));
            return _sums;
        }
    }
}
