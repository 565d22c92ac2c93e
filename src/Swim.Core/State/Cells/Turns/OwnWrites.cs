using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// Collects this node's writes to one bucket for one log record, and turns them into the frames that are logged and pushed to other owners.
/// If a key was written several times, only the winning cell is kept.
/// </summary>
internal sealed class OwnWrites
{
    /// <summary>The size at which a frame is full: 512 KiB. The last cell can exceed it.</summary>
    public const int FrameBytesMax = DeltaFrame.CellsBytesMax;

    private static readonly Comparison<Cell> ByKeyThenValue =
        static (one, other) => one.Key.CompareTo(other.Key) is not 0 and var order ? order : one.CompareTo(other);

    private readonly List<Cell> _cells = [];
    private ulong _from;
    private ulong _to;
    private long _bytes;

    /// <summary>Adds the next write.</summary>
    public void Add(Cell cell)
    {
        if (Assertions.Enabled) Assertions.Check(cell.Dot.Seq > _to, "local writes to a bucket get increasing sequence numbers");
        if (_from == 0) _from = cell.Dot.Seq;
        _to = cell.Dot.Seq;
        _bytes += DeltaFrame.BytesOf(cell);
        _cells.Add(cell);
    }

    /// <summary>
    /// Adds the writes to the list as frames, usually just one. If there are several, each covers the sequence numbers since the previous
    /// frame. A receiver therefore counts a write as seen only if it has that write's cell, or if the cell that overwrote it is in the same
    /// frame or known to be missing.
    /// </summary>
    public void AddFrames(int bucket, ulong writerId, List<DeltaFrame> frames)
    {
        KeepWinners();
        if (_bytes <= FrameBytesMax) frames.Add(new DeltaFrame(bucket, writerId, _from, _to, _cells, null));
        else frames.AddRange(Split(bucket, writerId, _cells.OrderBy(static cell => cell.Dot.Seq)));
    }

    private void KeepWinners()
    {
        _cells.Sort(ByKeyThenValue);
        var kept = 0;
        for (var at = 0; at < _cells.Count; at++)
        {
            if (at + 1 == _cells.Count || _cells[at + 1].Key != _cells[at].Key) _cells[kept++] = _cells[at];
        }

        _cells.RemoveRange(kept, _cells.Count - kept);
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
}
