using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// Where a bucket keeps its cells: as values, in pages that the collector neither copies nor looks into. What arrives stays for days, and copying it out of
/// the young generations took most of the time in which a node stood still (docs/internals/state.md).
/// </summary>
internal sealed class CellPages(PageSource source)
{
    private readonly List<CellPage> _pages = [];
    private readonly Stack<int> _free = [];

    // By row: payloads too long for one.
    private readonly Dictionary<int, byte[]> _longPayloads = [];
    private int _rows;

    /// <summary>How many rows there are, free ones among them.</summary>
    public int RowCount => _pages.Count * CellPage.Rows;

    /// <summary>True when most rows are free: what is left belongs into other pages.</summary>
    public bool IsSparse => _rows > CellPage.Rows && _free.Count > _rows / 2;

    /// <summary>What stands in a row.</summary>
    public ref readonly CellRow this[int row] => ref At(row);

    /// <summary>The cell of a row.</summary>
    public Cell CellAt(int row, WorkflowId workflow) => this[row].ToCell(workflow, _longPayloads.GetValueOrDefault(row));

    /// <summary>Puts a cell into a free row and gives that.</summary>
    public int Add(Cell cell)
    {
        if (!_free.TryPop(out var row)) row = _rows++;
        if (row / CellPage.Rows == _pages.Count) _pages.Add(source.Take());
        At(row).Set(cell);
        if (cell.Payload.Length > CellRow.PayloadBytesMax) _longPayloads[row] = cell.PayloadBytes;
        return row;
    }

    /// <summary>Frees a row.</summary>
    public void Remove(int row)
    {
        _longPayloads.Remove(row);
        _free.Push(row);
    }

    /// <summary>Other pages from the same source, to move to.</summary>
    public CellPages Another() => new(source);

    /// <summary>Gives all pages back; nothing of them may be read after that.</summary>
    public void Release()
    {
        foreach (var page in _pages) source.Return(page);
        _pages.Clear();
    }

    private ref CellRow At(int row)
    {
        var page = _pages[row / CellPage.Rows];
        return ref page.Slab[page.From + (row % CellPage.Rows)];
    }
}
