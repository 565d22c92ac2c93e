using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Collects this node's writes to one bucket for one log record, and turns them into the frames that are logged and pushed to other owners.
/// If a key was written several times, only the winning cell is kept.
/// </summary>
internal sealed class LocalWriteBatch
{
    /// <summary>The size at which a frame is full: 512 KiB. The last cell can exceed it.</summary>
    public const int FrameBytesMax = DeltaFrame.CellsBytesMax;

    private static readonly Comparison<Cell> ByKeyThenValue =
        static (left, right) => left.Key.CompareTo(right.Key) is not 0 and var order ? order : left.CompareTo(right);

    private readonly List<Cell> _cells = [];
    private ulong _firstSeq;
    private ulong _lastSeq;
    private long _bytes;

    /// <summary>Adds the next write.</summary>
    public void Add(Cell cell)
    {
        if (Assertions.Enabled) Assertions.Check(cell.Dot.Seq > _lastSeq, "local writes to a bucket get increasing sequence numbers");
        if (_firstSeq == 0) _firstSeq = cell.Dot.Seq;
        _lastSeq = cell.Dot.Seq;
        _bytes += DeltaFrame.BytesOf(cell);
        _cells.Add(cell);
    }

    /// <summary>
    /// Adds the writes to the list as frames, usually just one. A frame tells its receiver to count a range of sequence numbers as seen. If
    /// there are several frames, each covers the numbers since the previous frame. A receiver therefore counts a write as seen only if it
    /// has that write's cell, or if the cell that overwrote it is in the same frame or known to be missing.
    /// </summary>
    public void AddFrames(int bucket, ulong writerId, List<DeltaFrame> frames)
    {
        KeepWinners();
        if (_bytes <= FrameBytesMax) frames.Add(new DeltaFrame(bucket, writerId, _firstSeq, _lastSeq, _cells, null));
        else frames.AddRange(Split(bucket, writerId, _cells.OrderBy(static cell => cell.Dot.Seq)));
    }

    private void KeepWinners()
    {
        _cells.Sort(ByKeyThenValue);
        var kept = 0;
        for (var index = 0; index < _cells.Count; index++)
        {
            if (index + 1 == _cells.Count || _cells[index + 1].Key != _cells[index].Key) _cells[kept++] = _cells[index];
        }

        _cells.RemoveRange(kept, _cells.Count - kept);
    }

    private IEnumerable<DeltaFrame> Split(int bucket, ulong writerId, IEnumerable<Cell> cells)
    {
        var (firstSeq, bytes, part) = (_firstSeq, 0, new List<Cell>());
        foreach (var cell in cells)
        {
            if (bytes >= FrameBytesMax)
            {
                yield return CreateFrame(bucket, writerId, firstSeq, part[^1].Dot.Seq, part);
                (firstSeq, bytes, part) = (part[^1].Dot.Seq + 1, 0, []);
            }

            part.Add(cell);
            bytes += DeltaFrame.BytesOf(cell);
        }

        yield return CreateFrame(bucket, writerId, firstSeq, _lastSeq, part);
    }

    private static DeltaFrame CreateFrame(int bucket, ulong writerId, ulong firstSeq, ulong lastSeq, List<Cell> cells) =>
        new(bucket, writerId, firstSeq, lastSeq, [.. cells.OrderBy(static cell => cell.Key)], null);
}
