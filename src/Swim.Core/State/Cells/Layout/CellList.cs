using System.Runtime.InteropServices;
using Swim.Core.Clocks;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// Stores the cells of one workflow, sorted by kind and subkey. The cells themselves are rows in the bucket's <c>CellPages</c>, and this
/// list holds only their row numbers. Reading a cell creates a new <see cref="Cell"/> object, unless the list is registered with
/// <see cref="DecodedCells"/>.
/// </summary>
/// <remarks>
/// The row numbers are split into sorted segments of at most <see cref="RunCellsMax"/>, and nearly every workflow has only one segment. A
/// lookup takes two binary searches. An insertion shifts at most one segment and, about once in a hundred cells, the array of segments.
/// </remarks>
internal sealed class CellList(WorkflowId workflow, CellPages pages)
{
    /// <summary>The maximum number of cells in one segment.</summary>
    public const int RunCellsMax = 128;

    private const int FirstRows = 4;
    // Copying a workflow expands its payloads again. So templates may save only this much, and a workflow with many cells is accounted at
    // nearly its full size.
    private const int SharedBytesMax = 8 * 1_024;

    private CellPages _pages = pages;
    private Run _only = new() { Rows = [] };

    // Null until there are two segments. It then holds all of them, and `_onlySegment` is unused.
    private Run[]? _many;
    private int _runCount = 1;

    // A bit for each kind that has ever been stored. Some kinds share a bit.
    private ulong _kinds;

    // The cached cell objects, in the order of the only segment. An element is null until that cell is read, and the list is null while
    // caching is off.
    private List<Cell?>? _decoded;

    /// <summary>All cells in ascending order. The list must not change during the enumeration.</summary>
    public IEnumerable<Cell> All => From(new CellSpot(0, 0, false));

    public WorkflowId Workflow => workflow;

    /// <summary>The memory that the list saves by storing payloads as differences from templates.</summary>
    public int SharedBytes { get; private set; }

    private Span<Run> Runs => _many is null ? new Span<Run>(ref _only) : _many;

    /// <summary>
    /// Returns the timestamp of the cell with that kind and an empty subkey, without decoding the cell. Returns null if there is none.
    /// </summary>
    public HlcTimestamp? TimestampOf(CellKind kind) =>
        Locate(kind, default) is { IsFound: true } spot ? _pages[Runs[spot.Run].Rows[spot.Index]].Timestamp : null;

    /// <summary>
    /// Returns false if the list certainly has no cell of that kind. This avoids most searches, because a workflow has few kinds and is
    /// asked for many.
    /// </summary>
    public bool MayHave(CellKind kind) => (_kinds & BitOf(kind)) != 0;

    /// <summary>
    /// Starts caching each cell that is stored or read. Returns false if the list is already caching, or has more than one segment.
    /// </summary>
    public bool TryKeepDecoded()
    {
        if (_decoded is not null || _runCount > 1) return false;
        _decoded = new List<Cell?>(Runs[0].Count + (2 * FirstRows));
        CollectionsMarshal.SetCount(_decoded, Runs[0].Count);
        return true;
    }

    public void DropDecoded() => _decoded = null;

    /// <summary>
    /// Returns the position at which the cell with that kind and subkey is, or would be inserted. The position is valid until the list
    /// changes.
    /// </summary>
    public CellSpot Locate(CellKind kind, Subkey subkey)
    {
        var run = RunOf(kind, subkey);
        var rows = Runs[run].Rows.AsSpan(0, Runs[run].Count);
        // A fast path for appending, because frames deliver cells in ascending order.
        if (rows.Length > 0 && _pages[rows[^1]].CompareTo(kind, subkey) < 0) return new CellSpot(run, rows.Length, false);
        var (from, to) = (0, rows.Length);
        while (from < to)
        {
            var middle = (from + to) >> 1;
            var order = _pages[rows[middle]].CompareTo(kind, subkey);
            if (order == 0) return new CellSpot(run, middle, true);
            if (order < 0) from = middle + 1;
            else to = middle;
        }

        return new CellSpot(run, from, false);
    }

    /// <summary>
    /// Returns true if two cells of that kind have the same task, which is the first number of the subkey. No cell is decoded.
    /// </summary>
    public bool HasTwoOfOneTask(CellKind kind, ulong firstTask = 0, ulong lastTask = ulong.MaxValue)
    {
        var (spot, last) = (Locate(kind, new Subkey(firstTask)), (ulong?)null);
        for (var (run, index) = (spot.Run, spot.Index); run < _runCount; (run, index) = (run + 1, 0))
        {
            foreach (var row in Runs[run].Rows.AsSpan(index..Runs[run].Count))
            {
                if (_pages[row].Kind != kind || _pages[row].Subkey.A > lastTask) return false;
                if (_pages[row].Subkey.A == last) return true;
                last = _pages[row].Subkey.A;
            }
        }

        return false;
    }

    /// <summary>Returns the cell at the position, or null if the position is only an insertion point.</summary>
    public Cell? At(CellSpot spot) => spot.IsFound ? CellAt(spot.Run, spot.Index) : null;

    /// <summary>Returns the cell before the position, or null at the start of the list.</summary>
    public Cell? Before(CellSpot spot)
    {
        if (spot.Index > 0) return CellAt(spot.Run, spot.Index - 1);
        return spot.Run > 0 ? CellAt(spot.Run - 1, Runs[spot.Run - 1].Count - 1) : null;
    }

    /// <summary>Returns the first cell at or after the position, or null at the end of the list.</summary>
    public Cell? Next(CellSpot spot)
    {
        if (spot.Index < Runs[spot.Run].Count) return CellAt(spot.Run, spot.Index);
        return spot.Run + 1 < _runCount ? CellAt(spot.Run + 1, 0) : null;
    }

    /// <summary>Returns the cells from the position on, in ascending order.</summary>
    public IEnumerable<Cell> From(CellSpot spot)
    {
        for (var (run, index) = (spot.Run, spot.Index); run < _runCount; (run, index) = (run + 1, 0))
        {
            for (; index < Runs[run].Count; index++) yield return CellAt(run, index);
        }
    }

    /// <summary>Stores a cell at the position that <see cref="Locate"/> returned, replacing any cell that is there.</summary>
    public void Put(CellSpot spot, Cell cell, bool mayShare = true)
    {
        if (spot.IsFound) FreeRow(spot);
        var row = _pages.Add(cell, mayShare && SharedBytes < SharedBytesMax);
        SharedBytes += _pages.SharedBytesOf(row);
        _kinds |= BitOf(cell.Key.Kind);
        if (spot.IsFound) _decoded?[spot.Index] = cell;
        else _decoded?.Insert(spot.Index, cell);
        if (spot.IsFound) Runs[spot.Run].Rows[spot.Index] = row;
        else if (Runs[spot.Run].Count < RunCellsMax) Runs[spot.Run].Insert(spot.Index, row);
        else PutIntoFull(spot, row);
    }

    /// <summary>Removes the cell at the position.</summary>
    public void Remove(CellSpot spot)
    {
        FreeRow(spot);
        Runs[spot.Run].Remove(spot.Index);
        _decoded?.RemoveAt(spot.Index);
        if (Runs[spot.Run].Count > 0 || _runCount == 1) return;
        _runCount--;
        Runs[(spot.Run + 1)..(_runCount + 1)].CopyTo(Runs[spot.Run..]);
        Runs[_runCount] = default;
    }

    /// <summary>Moves the cells to other pages.</summary>
    public void MoveTo(CellPages pages)
    {
        foreach (var run in Runs[.._runCount])
        {
            foreach (ref var row in run.Rows.AsSpan(0, run.Count)) row = _pages.MoveTo(pages, row);
        }

        _pages = pages;
    }

    /// <summary>
    /// Moves the cells to private pages, so that the bucket can reuse their rows. The list can then still be read, but not changed.
    /// </summary>
    public void Detach()
    {
        var rows = 0;
        foreach (var run in Runs[.._runCount]) rows += run.Count;
        MoveTo(_pages.Detached(rows));
    }

    private void FreeRow(CellSpot spot)
    {
        var row = Runs[spot.Run].Rows[spot.Index];
        SharedBytes -= _pages.SharedBytesOf(row);
        _pages.Remove(row);
    }

    // Kinds below 128 (registers and statuses) share 40 of the bits, and the others (set elements) share 24.
    private static ulong BitOf(CellKind kind) => 1UL << (int)((uint)kind < 128 ? (uint)kind % 40 : 40 + ((uint)kind % 24));

    private Cell CellAt(int run, int index) => _decoded is null ? Decode(run, index) : _decoded[index] ??= Decode(run, index);

    private Cell Decode(int run, int index) => _pages.CellAt(Runs[run].Rows[index], workflow);

    // Splits a full segment. Appending to the list starts a new segment, so cells that arrive in order fill their segments. Any other
    // insertion splits the segment in half.
    private void PutIntoFull(CellSpot spot, int row)
    {
        DropDecoded();
        var isEnd = spot is { Index: RunCellsMax } && spot.Run == _runCount - 1;
        var half = isEnd ? RunCellsMax : RunCellsMax / 2;
        OpenRun(spot.Run + 1, Runs[spot.Run].CutFrom(half));
        var (run, index) = spot.Index < half || (spot.Index == half && !isEnd) ? (spot.Run, spot.Index) : (spot.Run + 1, spot.Index - half);
        Runs[run].Insert(index, row);
    }

    private void OpenRun(int at, Run run)
    {
        _many ??= [_only];
        if (_runCount == _many.Length) Array.Resize(ref _many, _runCount * 2);
        Array.Copy(_many, at, _many, at + 1, _runCount - at);
        Runs[at] = run;
        _runCount++;
    }

    // Returns the last segment whose first cell isn't greater than the key, or the first segment if there is none.
    private int RunOf(CellKind kind, Subkey subkey)
    {
        var (from, to) = (1, _runCount);
        while (from < to)
        {
            var middle = (from + to) >> 1;
            if (_pages[Runs[middle].Rows[0]].CompareTo(kind, subkey) <= 0) from = middle + 1;
            else to = middle;
        }

        return from - 1;
    }

    // Row numbers in `CellPages`, sorted by the keys of their cells.
    private struct Run
    {
        public int[] Rows;
        public int Count;

        public void Insert(int index, int row)
        {
            if (Count == Rows.Length) Array.Resize(ref Rows, Math.Clamp(Count * 2, FirstRows, RunCellsMax));
            Array.Copy(Rows, index, Rows, index + 1, Count - index);
            Rows[index] = row;
            Count++;
        }

        public void Remove(int index)
        {
            Count--;
            Array.Copy(Rows, index + 1, Rows, index, Count - index);
        }

        public Run CutFrom(int index)
        {
            var tail = new Run { Rows = Rows[index..Count], Count = Count - index };
            Count = index;
            return tail;
        }
    }
}

/// <summary>A position in a <see cref="CellList"/>.</summary>
/// <param name="Run">The index of the segment.</param>
/// <param name="Index">The index within that segment.</param>
/// <param name="IsFound">True if the cell exists, and false if this is the position at which it would be inserted.</param>
internal readonly record struct CellSpot(int Run, int Index, bool IsFound);
