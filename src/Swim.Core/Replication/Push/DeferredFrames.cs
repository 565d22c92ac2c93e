using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>Holds the frames that one peer hasn't been sent yet. It has at most one for each bucket, because it merges them.</summary>
internal sealed class DeferredFrames
{
    /// <summary>The size beyond which batching saves nothing, so that the frames should be sent.</summary>
    public const int BytesMax = 64 * 1024;

    // Merging copies the cells, so an ever longer frame would take quadratic time.
    private const int MergedCellsMax = 256;

    private readonly Dictionary<int, DeltaFrame> _byBucket = [];
    private long _bytes;

    public bool IsFull => _bytes >= BytesMax;

    public static long BytesOf(DeltaFrame frame)
    {
        var bytes = 0L;
        for (var index = 0; index < frame.Cells.Count; index++) bytes += DeltaFrame.BytesOf(frame.Cells[index]);
        return bytes;
    }

    /// <summary>
    /// Adds the next frame of a bucket. Returns the previous one if they can't be merged, and it must then be sent first.
    /// </summary>
    public DeltaFrame? Add(DeltaFrame frame)
    {
        var earlier = Take(frame.Bucket);
        if (earlier is not null && CanMerge(earlier, frame)) (frame, earlier) = (Merge(earlier, frame), null);
        _byBucket[frame.Bucket] = frame;
        _bytes += BytesOf(frame);
        return earlier;
    }

    public DeltaFrame? Take(int bucket)
    {
        if (!_byBucket.Remove(bucket, out var frame)) return null;
        _bytes -= BytesOf(frame);
        return frame;
    }

    /// <summary>Removes the frames of the matching buckets, and returns them in the order of the buckets.</summary>
    public List<DeltaFrame> TakeAll(Func<int, bool> isIncluded) =>
        _byBucket.Count == 0 ? [] : [.. _byBucket.Keys.Where(isIncluded).Order().Select(bucket => Take(bucket)!)];

    // A receiver counts the frame's whole range as seen, so the range must have no gap. And it must see a tombstone in its proper order,
    // because the ID may be used again right after it.
    private static bool CanMerge(DeltaFrame earlier, DeltaFrame later) =>
        earlier.Writer == later.Writer && earlier.SeqTo + 1 == later.SeqFrom && earlier.Cells.Count + later.Cells.Count <= MergedCellsMax
        && BytesOf(later) < BytesMax && !HasTombstone(earlier) && !HasTombstone(later);

    private static bool HasTombstone(DeltaFrame frame)
    {
        for (var index = 0; index < frame.Cells.Count; index++)
        {
            if (frame.Cells[index].Key.Kind == CellKind.Tombstone) return true;
        }

        return false;
    }

    // The result is the frame that a single turn with all these writes would have produced.
    private static DeltaFrame Merge(DeltaFrame earlier, DeltaFrame later)
    {
        var (first, second) = (earlier.Cells, later.Cells);
        var cells = new List<Cell>(first.Count + second.Count);
        var (left, right) = (0, 0);
        while (left < first.Count && right < second.Count)
        {
            var order = first[left].Key.CompareTo(second[right].Key);
            cells.Add(order < 0 || (order == 0 && first[left].CompareTo(second[right]) > 0) ? first[left] : second[right]);
            if (order <= 0) left++;
            if (order >= 0) right++;
        }

        for (; left < first.Count; left++) cells.Add(first[left]);
        for (; right < second.Count; right++) cells.Add(second[right]);
        return later with { SeqFrom = earlier.SeqFrom, Cells = cells };
    }
}
