using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>What one call of the core wrote in one bucket: of each cell the last write.</summary>
internal sealed class OwnWrites
{
    /// <summary>Cells of a frame: 512 KiB, or one cell more.</summary>
    public const int FrameBytesMax = DeltaFrame.CellsBytesMax;

    private readonly SortedDictionary<CellKey, Cell> _cells = [];
    private ulong _from;
    private ulong _to;
    private long _bytes;

    /// <summary>Takes the next write.</summary>
    public void Add(Cell cell)
    {
        if (_from == 0) _from = cell.Dot.Seq;
        _to = cell.Dot.Seq;
        _bytes += DeltaFrame.BytesOf(cell);
        _cells[cell.Key] = cell;
    }

    /// <summary>
    /// The writes as frames, mostly one. Of several each tells of the writes since the one before: none is seen before its cell, or one
    /// that overwrote it, is in the same frame or known to be missing.
    /// </summary>
    public IEnumerable<DeltaFrame> Frames(int bucket, ulong writerId)
    {
        var logged = _cells.Values.Where(IsLogged);
        return _bytes <= FrameBytesMax ? [new DeltaFrame(bucket, writerId, _from, _to, [.. logged], null)] : Split(bucket, writerId, logged.OrderBy(static cell => cell.Dot.Seq));
    }

    private IEnumerable<DeltaFrame> Split(int bucket, ulong writerId, IEnumerable<Cell> cells)
    {
        var (from, bytes, part) = (_from, 0, new List<Cell>());
        foreach (var cell in cells)
        {
            if (bytes >= FrameBytesMax)
            {
                yield return Part(bucket, writerId, from, part[^1].Dot.Seq, part);
                (from, bytes, part) = (part[^1].Dot.Seq + 1, 0, []);
            }

            part.Add(cell);
            bytes += DeltaFrame.BytesOf(cell);
        }

        yield return Part(bucket, writerId, from, _to, part);
    }

    private static DeltaFrame Part(int bucket, ulong writerId, ulong from, ulong to, List<Cell> cells) => new(bucket, writerId, from, to, [.. cells.OrderBy(static cell => cell.Key)], null);

    private static bool IsLogged(Cell cell) => cell.Key.Kind != CellKind.Result || !InjectedBugs.Is(Mutant.ResultLost);
}
