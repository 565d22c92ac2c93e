using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Buffers received frames (batches of replicated cells) whose timestamps are slightly in the future, until they are due. The writes of a
/// sender with a fast clock are then delayed instead of lost. The buffer is bounded in count and size. A frame that doesn't fit is dropped
/// and counted, and repair delivers it later.
/// </summary>
internal sealed class FutureFrameBuffer
{
    /// <summary>The maximum number of buffered frames.</summary>
    public const int CountMax = 1_024;

    /// <summary>
    /// The maximum size of the buffered frames: 8 MiB. It includes a fixed overhead for each cell and each context entry.
    /// </summary>
    public const long BytesMax = 8 << 20;

    private const int EntryBytes = 64;
    private readonly SortedDictionary<(long DueWallMs, long Order), BufferedFrame> _framesByDueTime = [];
    private readonly SortedDictionary<ulong, int> _countsByCellDigest = [];
    private long _sequence;
    private long _bytes;

    /// <summary>The number of buffered frames.</summary>
    public int Count => _framesByDueTime.Count;

    /// <summary>The number of frames that were dropped because the buffer was full.</summary>
    public long DroppedCount { get; private set; }

    /// <summary>
    /// Buffers a message until <paramref name="latest"/>, the latest timestamp of its frame, is acceptable. A frame whose cells are all
    /// buffered already is ignored, because senders repeat unacknowledged writes.
    /// </summary>
    public void Add(NodeId from, PeerMessage message, DeltaFrame frame, HlcTimestamp latest)
    {
        if (frame.Cells.All(cell => _countsByCellDigest.ContainsKey(cell.Digest))) return;
        var contextEntries = frame.Context is { } context ? context.Vector.Count + context.Cloud.Count : 0;
        var bytes = frame.Cells.Sum(static cell => (long)cell.Payload.Length + EntryBytes) + (contextEntries * EntryBytes);
        if (_framesByDueTime.Count >= CountMax || _bytes + bytes > BytesMax)
        {
            DroppedCount++;
            return;
        }

        _bytes += bytes;
        foreach (var cell in frame.Cells) _countsByCellDigest[cell.Digest] = _countsByCellDigest.GetValueOrDefault(cell.Digest) + 1;
        _framesByDueTime.Add(
            (latest.PhysicalMs - HybridLogicalClock.AcceptAheadMs, ++_sequence), new BufferedFrame(from, message, frame, bytes));
    }

    /// <summary>Removes the due message with the earliest timestamp. Returns false if none is due.</summary>
    public bool TryTakeDue(Now now, out NodeId from, out PeerMessage message)
    {
        (from, message) = (default, null!);
        if (_framesByDueTime.Count == 0) return false;
        var (key, buffered) = _framesByDueTime.First();
        if (key.DueWallMs > now.WallMs) return false;
        _framesByDueTime.Remove(key);
        _bytes -= buffered.Bytes;
        foreach (var cell in buffered.Frame.Cells) ReleaseCell(cell.Digest);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _framesByDueTime.Count > 0 || (_bytes == 0 && _countsByCellDigest.Count == 0),
                "an empty frame buffer counts no bytes and no cells");
        }

        (from, message) = (buffered.From, buffered.Message);
        return true;
    }

    private void ReleaseCell(ulong digest)
    {
        if (_countsByCellDigest[digest] == 1) _countsByCellDigest.Remove(digest);
        else _countsByCellDigest[digest]--;
    }

    private readonly record struct BufferedFrame(NodeId From, PeerMessage Message, DeltaFrame Frame, long Bytes);
}
