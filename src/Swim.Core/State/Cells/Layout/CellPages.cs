using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// Where a bucket keeps its cells: as values, in pages that the collector neither copies nor looks into. What arrives stays for days, and copying it out of
/// the young generations took most of the time in which a node stood still (docs/internals/state.md).
/// </summary>
internal sealed class CellPages(PageSource source)
{
    // A checkpoint or backup makes the payloads of a bucket whole again, all at once. So a crowded one shares no more of them.
    private const int SharingRowsMax = 2_048;

    private readonly List<CellPage> _pages = [];
    private readonly Stack<int> _free = [];

    // These are the bytes that are too long for their rows, by slot.
    private readonly List<byte[]?> _longBytes = [];
    private Stack<int>? _freeSlots;
    private int _rows;

    /// <summary>How many rows there are, free ones among them.</summary>
    public int RowCount => _pages.Count * CellPage.Rows;

    /// <summary>True when most rows are free: what is left belongs into other pages.</summary>
    public bool IsSparse => _rows > CellPage.Rows && _free.Count > _rows / 2;

    /// <summary>What stands in a row.</summary>
    public ref readonly CellRow this[int row] => ref At(row);

    /// <summary>The cell of a row.</summary>
    public Cell CellAt(int row, WorkflowId workflow) => this[row].ToCell(workflow, PayloadOf(in this[row]));

    /// <summary>Puts a cell into a free row and gives that. With <paramref name="mayShare"/>, its payload may refer to a template.</summary>
    public int Add(Cell cell, bool mayShare = false)
    {
        var row = TakeRow();
        ReadOnlySpan<byte> delta = default;
        var template = mayShare && row < SharingRowsMax ? source.Templates.Match(cell, out delta) : (byte)0;
        ref var added = ref At(row);
        added.Set(cell, template == 0 ? cell.PayloadBytes : delta, template);
        if (added.IsLong) added.Slot = Keep(template == 0 ? cell.PayloadBytes : delta.ToArray());
        return row;
    }

    /// <summary>Moves a row to pages with the same templates, and gives its number there.</summary>
    public int MoveTo(CellPages other, int row)
    {
        var moved = other.TakeRow();
        other.At(moved) = this[row];
        if (this[row].IsLong) other.At(moved).Slot = other.Keep(_longBytes[this[row].Slot]!);
        Remove(row);
        return moved;
    }

    /// <summary>The memory that a row saves by its template.</summary>
    public int SharedBytesOf(int row)
    {
        if (this[row].Template == 0) return 0;
        var delta = BytesOf(in this[row]);
        return HeldMemory.OfPayload(PayloadDelta.LengthOf(delta)) - HeldMemory.OfPayload(delta.Length);
    }

    /// <summary>Frees a row.</summary>
    public void Remove(int row)
    {
        if (this[row].IsLong)
        {
            _longBytes[this[row].Slot] = null;
            (_freeSlots ??= []).Push(this[row].Slot);
        }

        _free.Push(row);
    }

    /// <summary>Other pages from the same source, to move to.</summary>
    public CellPages Another() => new(source);

    /// <summary>Pages for exactly so many rows, which go with their last reader.</summary>
    public CellPages Detached(int rows) => new(source.Detached(rows));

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

    private int TakeRow()
    {
        if (!_free.TryPop(out var row)) row = _rows++;
        if (row / CellPage.Rows == _pages.Count) _pages.Add(source.Take());
        return row;
    }

    private int Keep(byte[] bytes)
    {
        if (_freeSlots is not null && _freeSlots.TryPop(out var slot))
        {
            _longBytes[slot] = bytes;
            return slot;
        }

        _longBytes.Add(bytes);
        return _longBytes.Count - 1;
    }

    private ReadOnlySpan<byte> BytesOf(in CellRow row) => row.IsLong ? _longBytes[row.Slot] : row.Bytes;

    private byte[] PayloadOf(in CellRow row)
    {
        if (row.Template != 0) return PayloadDelta.Read(BytesOf(in row), source.Templates[row.Kind, row.Template]);
        return row.IsLong ? _longBytes[row.Slot]! : row.Bytes.ToArray();
    }
}
