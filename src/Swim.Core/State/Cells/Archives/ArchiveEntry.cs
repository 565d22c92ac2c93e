using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>The location of an archive entry: its bucket, its history file, and its zero-based ordinal in that file.</summary>
internal readonly record struct ArchiveAddress(int Bucket, HistoryFile File, int Ordinal)
{
    /// <summary>True while the bucket's index refers to the entry. An entry that has left the index never returns to it.</summary>
    public bool IsAlive => File.IsAlive(Ordinal);
}

/// <summary>
/// Summarizes an archive entry for the index: the placement hashes (first halves of the IDs) of its workflows and tombstones in ascending
/// order, and the totals of its cells.
/// </summary>
internal sealed record ArchiveOutline(IReadOnlyList<ulong> Places, ArchiveTotals Totals)
{
    /// <summary>The run that has an idle mark, if there is one. It counts only if the entry is in a file of dormant runs.</summary>
    public DormantOutline? Dormant { get; private init; }

    /// <summary>Computes the outline in one pass. The cells must be sorted by key.</summary>
    public static ArchiveOutline Of(IEnumerable<Cell> cells)
    {
        var (places, totals) = (new List<ulong>(1), new ArchiveTotals.Builder());
        (Cell? Definition, DormantOutline? Dormant) latest = default;
        foreach (var cell in cells)
        {
            if (places.Count == 0 || places[^1] != cell.Key.Workflow.Place) places.Add(cell.Key.Workflow.Place);
            totals.Add(cell);
            if (cell.Key.Kind == CellKind.Definition) latest.Definition = cell;
            if (cell.Key is { Kind: CellKind.Idle, Subkey: (0, 0, 0) } && latest.Definition?.Key.Workflow == cell.Key.Workflow)
                latest.Dormant ??= DormantOutline.Of(latest.Definition, cell);
        }

        return new ArchiveOutline(places, totals.Build()) { Dormant = latest.Dormant };
    }

    /// <summary>Returns the placement hashes under which the index has the entry if it is in this file.</summary>
    public IReadOnlyList<ulong> IndexedPlacesIn(HistoryFile file) =>
        file.IsDormant && !Places.Contains(Dormant!.KeyPlace) ? [.. Places, Dormant.KeyPlace] : Places;
}

/// <summary>What the index and the limits of namespaces need to know about a dormant run.</summary>
/// <param name="Root">The ID of its top-level workflow.</param>
/// <param name="Namespace">Its namespace.</param>
/// <param name="KeyPlace">See <see cref="WorkflowCells.KeyPlace"/>.</param>
/// <param name="Backlog">See <see cref="IdleMark.Backlog"/>.</param>
internal sealed record DormantOutline(WorkflowId Root, string Namespace, ulong KeyPlace, int Backlog)
{
    public static DormantOutline Of(Cell definition, Cell mark)
    {
        var (id, submission) = (definition.Key.Workflow, CellPayloads.Definition(definition));
        var backlog = CellPayloads.Read(mark, IdleMark.Read).Backlog;
        return new DormantOutline(id, submission.Namespace, submission.ReusableKeyPlace ?? id.Place, backlog);
    }
}

/// <summary>
/// The unit in which finished workflows are archived to a history file. An entry holds the cells of a workflow, its descendants and any
/// conflicting workflows with the same key, or it holds a tombstone. <paramref name="Bytes"/> is the uncompressed size of the cells. See
/// docs/internals/history.md.
/// </summary>
internal sealed record ArchiveEntry(ArchiveAddress Address, IReadOnlyList<Cell> Cells, int Bytes)
{
    public ArchiveOutline Outline { get; } = ArchiveOutline.Of(Cells);
}

/// <summary>The result of reading an archive entry with a filter and a memory limit.</summary>
/// <param name="Entry">The entry, or null if it isn't wanted or exceeds the memory limit.</param>
/// <param name="IsWanted">True if any of the entry's cells matched the filter.</param>
/// <param name="MemoryBytes">The memory that the entry uses once it is loaded.</param>
internal sealed record EntryReadResult(ArchiveEntry? Entry, bool IsWanted, long MemoryBytes)
{
    /// <summary>
    /// Reads the cells in one pass. All cells are measured, but they are discarded as soon as they exceed the memory limit.
    /// </summary>
    public static EntryReadResult Of(ArchiveAddress address, IEnumerable<Cell> cells, int bytes, Func<Cell, bool>? isWanted, long maxBytes)
    {
        var kept = new CompactCells(address.Bucket);
        var (hasWanted, memoryBytes) = (isWanted is null, 0L);
        WorkflowId? previousWorkflow = null;
        foreach (var cell in cells)
        {
            hasWanted = hasWanted || isWanted!(cell);
            memoryBytes += MemoryAccount.SizeOf(cell) + (cell.Key.Workflow == previousWorkflow ? 0 : MemoryAccount.PerWorkflow);
            previousWorkflow = cell.Key.Workflow;
            if (memoryBytes > maxBytes) kept = null;
            kept?.Add(cell);
        }

        return new EntryReadResult(hasWanted && kept is not null ? new ArchiveEntry(address, kept, bytes) : null, hasWanted, memoryBytes);
    }
}

/// <summary>
/// An archive entry whose cells are temporarily in its bucket, so that they can be read. The index still refers to the entry, and it is
/// unloaded again unless it changes.
/// </summary>
internal sealed class LoadedEntry(ArchiveAddress address, ArchiveOutline outline)
{
    public ArchiveAddress Address => address;

    public ArchiveOutline Outline => outline;

    /// <summary>The memory that the entry's cells used when they were loaded.</summary>
    public long MemoryBytes { get; init; }
}
