using System.Runtime.InteropServices;
using Swim.Core.Clocks;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// The cells of one workflow in the order of kind and subkey: sorted runs of at most <see cref="RunCellsMax"/>, one run for nearly every
/// workflow. Finding takes the steps of two binary searches; putting one in moves at most one run, and once in some hundred cells
/// the list of runs. The cells themselves stand in the pages of their bucket: whoever asks for one is given a new
/// <see cref="Cell"/>, unless the list is among the <see cref="DecodedCells"/>.
/// </summary>
internal sealed class CellList(WorkflowId workflow, CellPages pages)
{
    /// <summary>Most cells of one run.</summary>
    public const int RunCellsMax = 128;

    private const int FirstRows = 4;
    // Whoever copies a workflow makes its payloads whole again, so one of many cells must be counted at that size.
    private const int SharedBytesMax = 8 * 1_024;

    private CellPages _pages = pages;
    private Run _only = new() { Rows = [] };

    // It is null until there are two runs, and then has them all.
    private Run[]? _many;
    private int _runCount = 1;

    // A bit for each kind that was ever put. Some kinds share one.
    private ulong _kinds;

    // In the order of the one run; null where a cell was not asked for yet.
    private List<Cell?>? _decoded;

    /// <summary>All cells, ascending. It must not change meanwhile.</summary>
    public IEnumerable<Cell> All => From(new CellSpot(0, 0, false));

    public WorkflowId Workflow => workflow;

    /// <summary>The memory that its payloads save by templates.</summary>
    public int SharedBytes { get; private set; }

    private Span<Run> Runs => _many is null ? new Span<Run>(ref _only) : _many;

    /// <summary>Returns the stamp of the only cell of that kind without decoding it, or null.</summary>
    public HlcTimestamp? TimestampOf(CellKind kind) =>
        Locate(kind, default) is { IsFound: true } spot ? _pages[Runs[spot.Run].Rows[spot.Index]].Timestamp : null;

    /// <summary>False where it has no cell of that kind. Most workflows have few kinds, and are asked for many.</summary>
    public bool MayHave(CellKind kind) => (_kinds & BitOf(kind)) != 0;

    /// <summary>Keeps each cell that is put or asked for. False where it does so already, or is too long for it.</summary>
    public bool TryKeepDecoded()
    {
        if (_decoded is not null || _runCount > 1) return false;
        _decoded = new List<Cell?>(Runs[0].Count + (2 * FirstRows));
        CollectionsMarshal.SetCount(_decoded, Runs[0].Count);
        return true;
    }

    public void DropDecoded() => _decoded = null;

    /// <summary>Where the cell of that kind and subkey is, or would be; valid until the list changes.</summary>
    public CellSpot Locate(CellKind kind, Subkey subkey)
    {
        var run = RunOf(kind, subkey);
        var rows = Runs[run].Rows.AsSpan(0, Runs[run].Count);
        // Frames bring them in their order.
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

    /// <summary>True if two cells of that kind have the same first number in their subkeys. It decodes none.</summary>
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

    /// <summary>The cell there, or null where none is.</summary>
    public Cell? At(CellSpot spot) => spot.IsFound ? CellAt(spot.Run, spot.Index) : null;

    /// <summary>The cell before that place, or null where it is the first.</summary>
    public Cell? Before(CellSpot spot)
    {
        if (spot.Index > 0) return CellAt(spot.Run, spot.Index - 1);
        return spot.Run > 0 ? CellAt(spot.Run - 1, Runs[spot.Run - 1].Count - 1) : null;
    }

    /// <summary>The cell at that place or the next after it; null at the end.</summary>
    public Cell? Next(CellSpot spot)
    {
        if (spot.Index < Runs[spot.Run].Count) return CellAt(spot.Run, spot.Index);
        return spot.Run + 1 < _runCount ? CellAt(spot.Run + 1, 0) : null;
    }

    /// <summary>The cell there, if any, and all after it, ascending.</summary>
    public IEnumerable<Cell> From(CellSpot spot)
    {
        for (var (run, index) = (spot.Run, spot.Index); run < _runCount; (run, index) = (run + 1, 0))
        {
            for (; index < Runs[run].Count; index++) yield return CellAt(run, index);
        }
    }

    /// <summary>Puts a cell where <see cref="Locate"/> said, in the place of the one that is there.</summary>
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

    /// <summary>Takes out the cell there.</summary>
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

    /// <summary>Gives its rows to others. It can still be read, but not changed.</summary>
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

    // Kinds below 128 share 40 of the bits, and the others 24.
    private static ulong BitOf(CellKind kind) => 1UL << (int)((uint)kind < 128 ? (uint)kind % 40 : 40 + ((uint)kind % 24));

    private Cell CellAt(int run, int index) => _decoded is null ? Decode(run, index) : _decoded[index] ??= Decode(run, index);

    private Cell Decode(int run, int index) => _pages.CellAt(Runs[run].Rows[index], workflow);

    // What comes in order fills its runs; what does not halves them.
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

    // The last run that does not begin behind the key; the first where all do.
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

    // Rows of the pages, in the order of what stands there.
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

/// <summary>A place in a <see cref="CellList"/>.</summary>
/// <param name="Run">Which run.</param>
/// <param name="Index">Where in it.</param>
/// <param name="IsFound">False where the cell is not there but would be put.</param>
internal readonly record struct CellSpot(int Run, int Index, bool IsFound);
