using System.Runtime.InteropServices;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Stores the cells of one workflow, sorted by kind and subkey. The cells themselves are rows in the bucket's <c>CellPages</c>, and this
/// list holds only their row numbers. Reading a cell creates a new <see cref="Cell"/> object, unless the list is registered with
/// <see cref="DecodedCellCache"/>.
/// </summary>
/// <remarks>
/// The row numbers are split into sorted segments of at most <see cref="SegmentCellsMax"/>, and nearly every workflow has only one segment.
/// A lookup takes two binary searches. An insertion shifts at most one segment and, about once in a hundred cells, the array of segments.
/// </remarks>
internal sealed class CellList(WorkflowId workflow, CellPages pages)
{
    /// <summary>The maximum number of cells in one segment.</summary>
    public const int SegmentCellsMax = 128;

    private const int InitialCapacity = 4;
    // A template is a similar payload, from which only the difference is stored. Copying a workflow expands its payloads again. So
    // templates may save only this much, and a workflow with many cells is accounted at nearly its full size.
    private const int TemplateSavedBytesMax = 8 * 1_024;

    private CellPages _pages = pages;
    private RowSegment _onlySegment = new() { Rows = [] };

    // Null until there are two segments. It then holds all of them, and `_onlySegment` is unused.
    private RowSegment[]? _manySegments;
    private int _segmentCount = 1;

    // A bit for each kind that has ever been stored. Some kinds share a bit.
    private ulong _kindBits;

    // The cached cell objects, in the order of the only segment. An element is null until that cell is read, and the list is null while
    // caching is off.
    private List<Cell?>? _decoded;

    /// <summary>All cells in ascending order. The list must not change during the enumeration.</summary>
    public IEnumerable<Cell> All => From(new CellPosition(0, 0, false));

    public WorkflowId Workflow => workflow;

    /// <summary>The memory that the list saves by storing payloads as differences from templates.</summary>
    public int TemplateSavedBytes { get; private set; }

    private Span<RowSegment> Segments => _manySegments is null ? new Span<RowSegment>(ref _onlySegment) : _manySegments;

    /// <summary>
    /// Returns the timestamp of the cell with that kind and an empty subkey, without decoding the cell. Returns null if there is none.
    /// </summary>
    public HlcTimestamp? TimestampOf(CellKind kind) =>
        Locate(kind, default) is { IsFound: true } position ? _pages[Segments[position.Segment].Rows[position.Index]].Timestamp : null;

    /// <summary>Returns the payload of that cell as <see cref="CellPages.PayloadAt"/> does, or an empty span if there is none.</summary>
    public ReadOnlySpan<byte> PayloadOf(CellKind kind, Span<byte> buffer) => Locate(kind, default) is { IsFound: true } position
        ? _pages.PayloadAt(Segments[position.Segment].Rows[position.Index], buffer)
        : default;

    /// <summary>
    /// Returns false if the list certainly has no cell of that kind. This avoids most searches, because a workflow has few kinds and is
    /// asked for many.
    /// </summary>
    public bool MayHave(CellKind kind) => (_kindBits & BitOf(kind)) != 0;

    /// <summary>
    /// Starts caching each cell that is stored or read. Returns false if the list is already caching, or has more than one segment.
    /// </summary>
    public bool TryCacheDecoded()
    {
        if (_decoded is not null || _segmentCount > 1) return false;
        _decoded = new List<Cell?>(Segments[0].Count + (2 * InitialCapacity));
        CollectionsMarshal.SetCount(_decoded, Segments[0].Count);
        return true;
    }

    public void DropDecoded() => _decoded = null;

    /// <summary>
    /// Returns the position at which the cell with that kind and subkey is, or would be inserted. The position is valid until the list
    /// changes.
    /// </summary>
    public CellPosition Locate(CellKind kind, Subkey subkey)
    {
        var segment = FindSegment(kind, subkey);
        var rows = Segments[segment].Rows.AsSpan(0, Segments[segment].Count);
        // A fast path for appending, because frames deliver cells in ascending order.
        if (rows.Length > 0 && _pages[rows[^1]].CompareTo(kind, subkey) < 0) return new CellPosition(segment, rows.Length, false);
        var (low, high) = (0, rows.Length);
        while (low < high)
        {
            var middle = (low + high) >> 1;
            var order = _pages[rows[middle]].CompareTo(kind, subkey);
            if (order == 0) return new CellPosition(segment, middle, true);
            if (order < 0) low = middle + 1;
            else high = middle;
        }

        return new CellPosition(segment, low, false);
    }

    /// <summary>
    /// Returns true if two cells of that kind have the same task, which is the first number of the subkey. No cell is decoded.
    /// </summary>
    public bool HasTwoOfOneTask(CellKind kind, ulong firstTask = 0, ulong lastTask = ulong.MaxValue)
    {
        var (position, previousTask) = (Locate(kind, new Subkey(firstTask)), (ulong?)null);
        for (var (segment, index) = (position.Segment, position.Index); segment < _segmentCount; (segment, index) = (segment + 1, 0))
        {
            foreach (var row in Segments[segment].Rows.AsSpan(index..Segments[segment].Count))
            {
                if (_pages[row].Kind != kind || _pages[row].Subkey.A > lastTask) return false;
                if (_pages[row].Subkey.A == previousTask) return true;
                previousTask = _pages[row].Subkey.A;
            }
        }

        return false;
    }

    /// <summary>Returns the cell at the position, or null if the position is only an insertion point.</summary>
    public Cell? At(CellPosition position) => position.IsFound ? CellAt(position.Segment, position.Index) : null;

    /// <summary>Returns the cell before the position, or null at the start of the list.</summary>
    public Cell? Before(CellPosition position)
    {
        if (position.Index > 0) return CellAt(position.Segment, position.Index - 1);
        return position.Segment > 0 ? CellAt(position.Segment - 1, Segments[position.Segment - 1].Count - 1) : null;
    }

    /// <summary>Returns the first cell at or after the position, or null at the end of the list.</summary>
    public Cell? Next(CellPosition position)
    {
        if (position.Index < Segments[position.Segment].Count) return CellAt(position.Segment, position.Index);
        return position.Segment + 1 < _segmentCount ? CellAt(position.Segment + 1, 0) : null;
    }

    /// <summary>Returns the cells from the position on, in ascending order.</summary>
    public IEnumerable<Cell> From(CellPosition position)
    {
        for (var (segment, index) = (position.Segment, position.Index); segment < _segmentCount; (segment, index) = (segment + 1, 0))
        {
            for (; index < Segments[segment].Count; index++) yield return CellAt(segment, index);
        }
    }

    /// <summary>Returns the cells of a kind from the subkey on, in ascending order. No cell of another kind is decoded.</summary>
    public IEnumerable<Cell> From(CellKind kind, Subkey first)
    {
        var position = Locate(kind, first);
        for (var (segment, index) = (position.Segment, position.Index); segment < _segmentCount; (segment, index) = (segment + 1, 0))
        {
            for (; index < Segments[segment].Count; index++)
            {
                if (_pages[Segments[segment].Rows[index]].Kind != kind) yield break;
                yield return CellAt(segment, index);
            }
        }
    }

    /// <summary>Returns the subkeys of a kind that are less than the given one, in descending order. No cell is decoded.</summary>
    public IEnumerable<Subkey> SubkeysBefore(CellKind kind, Subkey end)
    {
        var position = Locate(kind, end);
        for (var segment = position.Segment; segment >= 0; segment--)
        {
            for (var index = (segment == position.Segment ? position.Index : Segments[segment].Count) - 1; index >= 0; index--)
            {
                if (_pages[Segments[segment].Rows[index]].Kind != kind) yield break;
                yield return _pages[Segments[segment].Rows[index]].Subkey;
            }
        }
    }

    /// <summary>Stores a cell at the position that <see cref="Locate"/> returned, replacing any cell that is there.</summary>
    public void Put(CellPosition position, Cell cell, bool mayUseTemplate = true)
    {
        if (position.IsFound) FreeRow(position);
        var row = _pages.Add(cell, mayUseTemplate && TemplateSavedBytes < TemplateSavedBytesMax);
        TemplateSavedBytes += _pages.TemplateSavedBytesOf(row);
        _kindBits |= BitOf(cell.Key.Kind);
        if (position.IsFound) _decoded?[position.Index] = cell;
        else _decoded?.Insert(position.Index, cell);
        if (position.IsFound) Segments[position.Segment].Rows[position.Index] = row;
        else if (Segments[position.Segment].Count < SegmentCellsMax) Segments[position.Segment].Insert(position.Index, row);
        else SplitAndInsert(position, row);
    }

    /// <summary>Removes the cell at the position.</summary>
    public void Remove(CellPosition position)
    {
        FreeRow(position);
        Segments[position.Segment].Remove(position.Index);
        _decoded?.RemoveAt(position.Index);
        if (Segments[position.Segment].Count > 0 || _segmentCount == 1) return;
        _segmentCount--;
        Segments[(position.Segment + 1)..(_segmentCount + 1)].CopyTo(Segments[position.Segment..]);
        Segments[_segmentCount] = default;
    }

    /// <summary>Moves the cells to other pages.</summary>
    public void MoveTo(CellPages pages)
    {
        foreach (var segment in Segments[.._segmentCount])
        {
            foreach (ref var row in segment.Rows.AsSpan(0, segment.Count)) row = _pages.MoveTo(pages, row);
        }

        _pages = pages;
    }

    /// <summary>
    /// Moves the cells to pages outside the pool, so that the bucket can reuse their rows. The list can then still be read, but not
    /// changed.
    /// </summary>
    public void Detach(bool mayShare)
    {
        var rows = 0;
        foreach (var segment in Segments[.._segmentCount]) rows += segment.Count;
        MoveTo(mayShare ? _pages.ReserveDetached(rows) : _pages.CreateDetached(rows));
    }

    private void FreeRow(CellPosition position)
    {
        var row = Segments[position.Segment].Rows[position.Index];
        TemplateSavedBytes -= _pages.TemplateSavedBytesOf(row);
        _pages.Remove(row);
    }

    // Kinds below 128 (registers and statuses) share 40 of the bits, and the others (set elements) share 24. Every job is asked for the two
    // exceptions, which would otherwise share a bit with its plan and its result.
    private static ulong BitOf(CellKind kind) => 1UL << kind switch
    {
        CellKind.UnconfirmedCall => 19,
        CellKind.Kept => 20,
        _ => (int)((uint)kind < 128 ? (uint)kind % 40 : 40 + ((uint)kind % 24)),
    };

    private Cell CellAt(int segment, int index) => _decoded is null ? Decode(segment, index) : _decoded[index] ??= Decode(segment, index);

    private Cell Decode(int segment, int index) => _pages.CellAt(Segments[segment].Rows[index], workflow);

    // Splits a full segment. Appending to the list starts a new segment, so cells that arrive in order fill their segments. Any other
    // insertion splits the segment in half.
    private void SplitAndInsert(CellPosition position, int row)
    {
        DropDecoded();
        var isAppend = position is { Index: SegmentCellsMax } && position.Segment == _segmentCount - 1;
        var splitIndex = isAppend ? SegmentCellsMax : SegmentCellsMax / 2;
        InsertSegment(position.Segment + 1, Segments[position.Segment].SplitOff(splitIndex));
        var (segment, index) = position.Index < splitIndex || (position.Index == splitIndex && !isAppend)
            ? (position.Segment, position.Index)
            : (position.Segment + 1, position.Index - splitIndex);
        Segments[segment].Insert(index, row);
    }

    private void InsertSegment(int index, RowSegment segment)
    {
        _manySegments ??= [_onlySegment];
        if (_segmentCount == _manySegments.Length) Array.Resize(ref _manySegments, _segmentCount * 2);
        Array.Copy(_manySegments, index, _manySegments, index + 1, _segmentCount - index);
        Segments[index] = segment;
        _segmentCount++;
    }

    // Returns the last segment whose first cell isn't greater than the key, or the first segment if there is none.
    private int FindSegment(CellKind kind, Subkey subkey)
    {
        var (low, high) = (1, _segmentCount);
        while (low < high)
        {
            var middle = (low + high) >> 1;
            if (_pages[Segments[middle].Rows[0]].CompareTo(kind, subkey) <= 0) low = middle + 1;
            else high = middle;
        }

        return low - 1;
    }

    // Row numbers in `CellPages`, sorted by the keys of their cells.
    private struct RowSegment
    {
        public int[] Rows;
        public int Count;

        public void Insert(int index, int row)
        {
            if (Count == Rows.Length) Array.Resize(ref Rows, Math.Clamp(Count * 2, InitialCapacity, SegmentCellsMax));
            Array.Copy(Rows, index, Rows, index + 1, Count - index);
            Rows[index] = row;
            Count++;
        }

        public void Remove(int index)
        {
            Count--;
            Array.Copy(Rows, index + 1, Rows, index, Count - index);
        }

        public RowSegment SplitOff(int index)
        {
            var tail = new RowSegment { Rows = Rows[index..Count], Count = Count - index };
            Count = index;
            return tail;
        }
    }
}

/// <summary>A position in a <see cref="CellList"/>.</summary>
/// <param name="Segment">The index of the segment.</param>
/// <param name="Index">The index within that segment.</param>
/// <param name="IsFound">True if the cell exists, and false if this is the position at which it would be inserted.</param>
internal readonly record struct CellPosition(int Segment, int Index, bool IsFound);
