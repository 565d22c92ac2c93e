using Swim.Core.Crdt;

namespace Swim.Core.Cells;

/// <summary>
/// The results of one task, as an observed-remove set (Shapiro et al. 2011 section 3.3.5). Each add is tagged with its dot, so equal
/// results of two attempts are two elements. A removal takes one observed tag, and never a concurrent add of the same value.
/// </summary>
/// <remarks>
/// A replica removes a tag once it has observed <see cref="ResultValue.PerTaskMax"/> that rank before it. Unlike in the paper, a removal
/// is neither sent nor remembered: whoever observes the same adds makes it too, also when the removed add arrives again.
/// </remarks>
internal readonly struct OrSet(CellList cells, int task)
{
    /// <summary>The elements, ascending by tag.</summary>
    public IEnumerable<Cell> Elements => Adds.From(new Subkey((ulong)task)).TakeWhile(IsElement);

    private GSet Adds => new(cells, CellKind.Result);

    /// <summary>The element with that tag, or null.</summary>
    public Cell? Find(Dot tag) => cells.At(cells.Locate(CellKind.Result, CellPayloads.ResultKey(task, tag)));

    /// <summary>What an add changes; null where it is known.</summary>
    public CellChange? Merge(Cell add)
    {
        var change = Adds.Merge(add);
        if (change is not { Replaced: null } added || IsFirst(added.Spot)) return change;
        var observed = Elements.Append(add).ToList();
        return observed.Count <= ResultValue.PerTaskMax ? added : added with { Removed = observed.Max(RunOrder.OfResults) };
    }

    // Nearly all tasks have one result.
    private bool IsFirst(CellSpot spot) => !IsElement(cells.Before(spot)) && !IsElement(cells.Next(spot));

    private bool IsElement(Cell? cell) => cell is { Key.Kind: CellKind.Result } && cell.Key.Subkey.A == (ulong)task;
}
