namespace Swim.Core.State;

/// <summary>
/// Tracks the workflows that cache their cells as objects in addition to the compact rows. These are the workflows that this node has
/// written since the last periodic tick. A planner reads each status about 20 times, whereas for other workflows the cache would only waste
/// memory.
/// </summary>
internal sealed class DecodedCellCache
{
    /// <summary>The maximum number of caching workflows. Each caches at most <see cref="CellList.SegmentCellsMax"/> cells.</summary>
    public const int WorkflowsMax = 4_096;

    private readonly List<CellList> _lists = [];

    public void Add(CellList cells)
    {
        if (_lists.Count < WorkflowsMax && cells.TryCacheDecoded()) _lists.Add(cells);
    }

    public void Clear()
    {
        foreach (var cells in _lists) cells.DropDecoded();
        _lists.Clear();
    }
}
