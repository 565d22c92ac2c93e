namespace Swim.Core.Cells;

/// <summary>What merging a cell does to the cells of its workflow.</summary>
/// <param name="Spot">Where the cell goes.</param>
/// <param name="Replaced">What stood under its key; null where the key is new.</param>
/// <param name="Removed">An element that leaves its set because of it. May be the cell itself, which is then not stored.</param>
internal readonly record struct CellChange(CellSpot Spot, Cell? Replaced, Cell? Removed = null);
