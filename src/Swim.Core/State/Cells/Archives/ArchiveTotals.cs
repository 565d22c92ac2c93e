using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The digest, counts and writers of one archive entry (an archived workflow tree), or the sum of these over many entries. A bucket keeps
/// the totals of its entries, so that it can compare itself with other replicas without reading history files.
/// </summary>
internal sealed class ArchiveTotals
{
    private const int Fields = 6;

    // Sorted by writer ID.
    private readonly List<WriterUsage> _writers = [];

    /// <summary>The entries' contribution to <see cref="Bucket.Digest"/>.</summary>
    public UInt128 Digest { get; private set; }

    /// <summary>The number of cells, excluding tombstones.</summary>
    public int Cells { get; private set; }

    public int Workflows { get; private set; }

    public int Tombstones { get; private set; }

    /// <summary>The writer IDs that the cells refer to, as in <see cref="Bucket.ReferencedWriters()"/>.</summary>
    public IEnumerable<ulong> Writers => _writers.Select(static writer => writer.Id);

    /// <summary>The highest write of each writer that has a cell in the entries.</summary>
    public IEnumerable<Dot> HighestWrites =>
        _writers.Where(static writer => writer.HighestSeq > 0).Select(static writer => new Dot(writer.Id, writer.HighestSeq));

    public static ArchiveTotals Read(ref MessagePackReader reader)
    {
        reader.ExpectFields(Fields);
        var totals = new ArchiveTotals
        {
            Digest = new UInt128(reader.ReadUInt64(), reader.ReadUInt64()),
            Cells = reader.ReadIndex(),
            Workflows = reader.ReadIndex(),
            Tombstones = reader.ReadIndex(),
        };
        totals._writers.AddRange(reader.ReadList(static (ref from) =>
        {
            from.ExpectFields(3);
            return new WriterUsage(from.ReadUInt64(), from.ReadIndex(), from.ReadUInt64());
        }));
        return totals;
    }

    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(Fields);
        writer.Write((ulong)(Digest >> 64));
        writer.Write((ulong)Digest);
        writer.Write(Cells);
        writer.Write(Workflows);
        writer.Write(Tombstones);
        writer.WriteList(_writers, static (ref to, usage) =>
        {
            to.WriteArrayHeader(3);
            to.Write(usage.Id);
            to.Write(usage.EntryCount);
            to.Write(usage.HighestSeq);
        });
    }

    /// <summary>
    /// Returns true if a replica with this causal context has certainly seen every write of the entries. It can return false even if the
    /// replica has seen them.
    /// </summary>
    public bool IsSeenBy(DotContext context) => _writers.TrueForAll(writer => context.SeenUpTo(writer.Id) >= writer.HighestSeq);

    public void Add(ArchiveTotals other)
    {
        Digest = unchecked(Digest + other.Digest);
        Cells += other.Cells;
        Workflows += other.Workflows;
        Tombstones += other.Tombstones;
        foreach (var writer in other._writers) AddWriterUsage(writer);
    }

    /// <summary>
    /// Subtracts the totals of an entry. A writer's highest write isn't lowered, and stays until no entry refers to that writer.
    /// </summary>
    public void Subtract(ArchiveTotals other)
    {
        Digest = unchecked(Digest - other.Digest);
        Cells -= other.Cells;
        Workflows -= other.Workflows;
        Tombstones -= other.Tombstones;
        if (Assertions.Enabled)
            Assertions.Check(Cells >= 0 && Workflows >= 0 && Tombstones >= 0, "an archive entry is subtracted from the totals only once");
        foreach (var writer in other._writers) AddWriterUsage(writer with { EntryCount = -writer.EntryCount });
    }

    // Returns the writer's position in the list, after inserting it if it is missing.
    private int FindOrInsertWriter(ulong id)
    {
        var index = 0;
        while (index < _writers.Count && _writers[index].Id < id) index++;
        if (index == _writers.Count || _writers[index].Id != id) _writers.Insert(index, new WriterUsage(id, 0, 0));
        return index;
    }

    private void AddWriterUsage(WriterUsage delta)
    {
        var index = FindOrInsertWriter(delta.Id);
        _writers[index] = new WriterUsage(
            delta.Id, _writers[index].EntryCount + delta.EntryCount, Math.Max(_writers[index].HighestSeq, delta.HighestSeq));
        if (_writers[index].EntryCount <= 0) _writers.RemoveAt(index);
    }

    // A writer, the number of entries that refer to it, and its highest sequence number in them (0 if it wrote none of their cells).
    private readonly record struct WriterUsage(ulong Id, int EntryCount, ulong HighestSeq);

    /// <summary>Computes the totals of one entry. The cells must be added in the order of their keys.</summary>
    public sealed class Builder
    {
        private readonly ArchiveTotals _totals = new();
        private readonly List<ulong> _cellWriters = [];
        private WorkflowId? _previousWorkflow;

        public void Add(Cell cell)
        {
            _cellWriters.Clear();
            Bucket.AddReferencedWriters(cell, _cellWriters);
            foreach (var id in _cellWriters)
            {
                var index = _totals.FindOrInsertWriter(id);
                var highestSeq = Math.Max(_totals._writers[index].HighestSeq, id == cell.Dot.Writer ? cell.Dot.Seq : 0);
                _totals._writers[index] = new WriterUsage(id, 1, highestSeq);
            }

            var isNewWorkflow = _previousWorkflow != cell.Key.Workflow;
            _previousWorkflow = cell.Key.Workflow;
            if (cell.Key.Kind == CellKind.Tombstone)
            {
                _totals.Tombstones++;
                return;
            }

            _totals.Cells++;
            _totals.Digest = unchecked(_totals.Digest + cell.WideDigest);
            if (isNewWorkflow) _totals.Workflows++;
        }

        /// <summary>Returns the totals. Call this method once, after the last cell.</summary>
        public ArchiveTotals Build() => _totals;
    }
}
