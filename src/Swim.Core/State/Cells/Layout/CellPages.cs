using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Stores a bucket's cells as <c>CellRow</c> structs in pinned pages, which the garbage collector neither copies nor scans. Cells live for
/// days, and as ordinary objects, promoting them out of the young generations caused most of a node's pause time. A cell is addressed by
/// its row number. See docs/internals/state.md.
/// </summary>
internal sealed class CellPages(CellPagePool pool)
{
    // A row can store its payload as the difference from a similar payload, called a template. A checkpoint or backup expands all of a
    // bucket's payloads at once, so rows beyond this number don't use templates.
    private const int TemplatedRowsMax = 2_048;

    private readonly List<CellPage> _pages = [];
    private readonly Stack<int> _freeRows = [];

    // The payloads that are too long for their rows. Such a row stores its index in this list.
    private readonly List<byte[]?> _longPayloads = [];

    // The unused indexes in `_longPayloads`, or null if none has been freed yet.
    private Stack<int>? _freeSlots;

    // The number of rows that have ever been handed out, including those that are free again.
    private int _usedRows;

    /// <summary>The number of allocated rows, including free ones.</summary>
    public int RowCount => _pages.Count * CellPage.Rows;

    /// <summary>True if most rows are free, so the remaining cells should be compacted into new pages.</summary>
    public bool IsSparse => _usedRows > CellPage.Rows && _freeRows.Count > _usedRows / 2;

    /// <summary>Gets a row by its number.</summary>
    public ref readonly CellRow this[int row] => ref RowAt(row);

    /// <summary>Creates a cell object from a row.</summary>
    public Cell CellAt(int row, WorkflowId workflow) => this[row].ToCell(workflow, PayloadOf(in this[row]));

    /// <summary>Returns a row's payload without allocating. The buffer must have <see cref="PayloadDelta.LengthMax"/> bytes.</summary>
    public ReadOnlySpan<byte> PayloadAt(int row, Span<byte> buffer) => this[row].Template == 0
        ? BytesOf(in this[row])
        : PayloadDelta.Decode(BytesOf(in this[row]), pool.Templates[this[row].Kind, this[row].Template], buffer);

    /// <summary>
    /// Stores a cell in a free row, and returns the row's number. If <paramref name="mayUseTemplate"/> is true, the payload may be stored
    /// as a difference from a template.
    /// </summary>
    public int Add(Cell cell, bool mayUseTemplate = false)
    {
        var row = AllocateRow();
        ReadOnlySpan<byte> delta = default;
        var template = mayUseTemplate && row < TemplatedRowsMax ? pool.Templates.Match(cell, out delta) : (byte)0;
        ref var added = ref RowAt(row);
        added.Set(cell, template == 0 ? cell.PayloadBytes : delta, template);
        if (added.IsLong) added.Slot = StoreLongPayload(template == 0 ? cell.PayloadBytes : delta.ToArray());
        return row;
    }

    /// <summary>Moves a row to other pages that use the same templates, and returns its new number.</summary>
    public int MoveTo(CellPages other, int row)
    {
        var moved = other.AllocateRow();
        other.RowAt(moved) = this[row];
        if (this[row].IsLong) other.RowAt(moved).Slot = other.StoreLongPayload(_longPayloads[this[row].Slot]!);
        Remove(row);
        return moved;
    }

    /// <summary>Returns the memory that a row saves by using a template.</summary>
    public int TemplateSavedBytesOf(int row)
    {
        if (this[row].Template == 0) return 0;
        var delta = BytesOf(in this[row]);
        return MemoryAccount.SizeOfPayload(PayloadDelta.PayloadLengthOf(delta)) - MemoryAccount.SizeOfPayload(delta.Length);
    }

    /// <summary>Frees a row.</summary>
    public void Remove(int row)
    {
        if (this[row].IsLong)
        {
            _longPayloads[this[row].Slot] = null;
            (_freeSlots ??= []).Push(this[row].Slot);
        }

        _freeRows.Push(row);
    }

    /// <summary>Creates empty pages that allocate from the same pool.</summary>
    public CellPages CreateEmpty() => new(pool);

    /// <summary>
    /// Creates empty pages for exactly this many rows, outside the pool. The garbage collector frees them when they are no longer
    /// referenced.
    /// </summary>
    public CellPages CreateDetached(int rows) => new(pool.CreateDetached(rows));

    /// <inheritdoc cref="CellPagePool.ReserveDetached"/>
    public CellPages ReserveDetached(int rows) => pool.ReserveDetached(rows);

    /// <summary>Returns all pages to the pool. No row may be read afterward.</summary>
    public void Release()
    {
        foreach (var page in _pages) pool.Return(page);
        _pages.Clear();
    }

    private ref CellRow RowAt(int row)
    {
        var page = _pages[row / CellPage.Rows];
        return ref page.Slab[page.Offset + (row % CellPage.Rows)];
    }

    private int AllocateRow()
    {
        if (!_freeRows.TryPop(out var row)) row = _usedRows++;
        if (row / CellPage.Rows == _pages.Count) _pages.Add(pool.Rent());
        return row;
    }

    private int StoreLongPayload(byte[] bytes)
    {
        if (_freeSlots is not null && _freeSlots.TryPop(out var slot))
        {
            _longPayloads[slot] = bytes;
            return slot;
        }

        _longPayloads.Add(bytes);
        return _longPayloads.Count - 1;
    }

    private ReadOnlySpan<byte> BytesOf(in CellRow row) => row.IsLong ? _longPayloads[row.Slot] : row.Bytes;

    private byte[] PayloadOf(in CellRow row)
    {
        if (row.Template != 0) return PayloadDelta.Decode(BytesOf(in row), pool.Templates[row.Kind, row.Template]);
        return row.IsLong ? _longPayloads[row.Slot]! : row.Bytes.ToArray();
    }
}
