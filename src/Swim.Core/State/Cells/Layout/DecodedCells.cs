namespace Swim.Core.Cells;

/// <summary>
/// The workflows that keep their cells as objects, beside the rows: those that this node has written since the last tick. A planner reads
/// each status some twenty times, and all other workflows would only take memory for it.
/// </summary>
internal sealed class DecodedCells
{
    /// <summary>Most workflows that do; each keeps at most <see cref="CellList.RunCellsMax"/> cells.</summary>
    public const int WorkflowsMax = 4_096;

    private readonly List<CellList> _lists = [];

    public void Keep(CellList cells)
    {
        if (_lists.Count < WorkflowsMax && cells.TryKeepDecoded()) _lists.Add(cells);
    }

    public void Clear()
    {
        foreach (var cells in _lists) cells.DropDecoded();
        _lists.Clear();
    }
}
