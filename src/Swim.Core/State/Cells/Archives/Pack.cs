using Swim.Core.Primitives;

namespace Swim.Core.Cells.Packs;

/// <summary>Where a pack lies: in which file, and as which of its packs, counted from 0.</summary>
internal readonly record struct PackAddress(int Bucket, HistoryFile File, int Ordinal)
{
    /// <summary>True while the bucket's index names it. A pack that has died never lives again.</summary>
    public bool IsAlive => File.IsAlive(Ordinal);
}

/// <summary>What the index needs of a pack: the places of its workflows and tombstones, ascending, and its sums.</summary>
internal sealed record PackOutline(IReadOnlyList<ulong> Places, PackSums Sums)
{
    /// <summary>Of cells that ascend by key. It goes through them once.</summary>
    public static PackOutline Of(IEnumerable<Cell> cells)
    {
        var (places, sums) = (new List<ulong>(1), new PackSums.Builder());
        foreach (var cell in cells)
        {
            if (places.Count == 0 || places[^1] != cell.Key.Workflow.Place) places.Add(cell.Key.Workflow.Place);
            sums.Add(cell);
        }

        return new PackOutline(places, sums.Build());
    }
}

/// <summary>
/// The cells of an ended workflow with its children and with the rivals for its key, or a tombstone, as they were read from a history
/// file. <paramref name="Bytes"/> is their size without compression. Design: docs/internals/history.md.
/// </summary>
internal sealed record Pack(PackAddress Address, IReadOnlyList<Cell> Cells, int Bytes)
{
    public PackOutline Outline { get; } = PackOutline.Of(Cells);
}

/// <summary>What reading a pack has shown.</summary>
/// <param name="Pack">Null where it is not wanted, or where there was no room for it.</param>
/// <param name="IsWanted">True where one of its cells is.</param>
/// <param name="HeldBytes">The memory that it takes once it is loaded.</param>
internal sealed record PackFound(Pack? Pack, bool IsWanted, long HeldBytes)
{
    /// <summary>Goes through the cells once. It counts them all, and drops them as soon as they are too many for the room.</summary>
    public static PackFound Of(PackAddress address, IEnumerable<Cell> cells, int bytes, Func<Cell, bool>? isWanted, long roomBytes)
    {
        var kept = new CompactCells(address.Bucket);
        var (hasWanted, heldBytes) = (isWanted is null, 0L);
        WorkflowId? last = null;
        foreach (var cell in cells)
        {
            hasWanted = hasWanted || isWanted!(cell);
            heldBytes += HeldMemory.Of(cell) + (cell.Key.Workflow == last ? 0 : HeldMemory.OfWorkflow);
            last = cell.Key.Workflow;
            if (heldBytes > roomBytes) kept = null;
            kept?.Add(cell);
        }

        return new PackFound(hasWanted && kept is not null ? new Pack(address, kept, bytes) : null, hasWanted, heldBytes);
    }
}

/// <summary>A pack whose cells are in its bucket for a moment. The index still names it, and it leaves again unless it changes.</summary>
internal sealed class LoadedPack(PackAddress address, PackOutline outline)
{
    public PackAddress Address => address;

    public PackOutline Outline => outline;

    /// <summary>The memory that its cells took when they came.</summary>
    public long HeldBytes { get; init; }
}
