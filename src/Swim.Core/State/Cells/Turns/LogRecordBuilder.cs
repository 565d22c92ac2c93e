using System.Buffers;
using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>Collects the changes of the current turn, and encodes them as one record of the write-ahead log.</summary>
/// <remarks>
/// A record is <c>[writer, frames, purges, [dropped bucket, last local write, …], timestamp bound]</c>. The list of possible voters follows
/// as a sixth field if it has changed. Replay applies the dropped buckets first, then the frames, and then the purges.
/// </remarks>
internal sealed class LogRecordBuilder
{
    /// <summary>The number of fields in the oldest record format, which predates deletion. All later fields are optional.</summary>
    public const int FieldsMin = 2;

    private const int Fields = 5;
    private const int BufferBytes = 4 * 1024;
    private const int BufferBytesMax = 1024 * 1024;
    private const int CellOverheadBytes = 128;
    private readonly HashSet<int> _buckets = [];
    private readonly Dictionary<int, LocalWriteBatch> _localWritesByBucket = [];
    private readonly List<DeltaFrame> _receivedFrames = [];
    private readonly List<PurgeRecord> _purges = [];
    private readonly SortedDictionary<int, ulong> _lastSeqByDroppedBucket = [];
    private readonly List<int> _sortBuffer = [];
    private ArrayBufferWriter<byte> _buffer = new(BufferBytes);
    private long _localPayloadBytes;

    /// <summary>True while the record has no changes.</summary>
    public bool IsEmpty => _buckets.Count == 0;

    /// <summary>True if the record contains a local write.</summary>
    public bool HasLocalWrites => _localWritesByBucket.Count > 0;

    /// <summary>
    /// True once the record removes a tombstone, a workflow or a writer. It then accepts no more frames, because replay applies frames
    /// first and the removal would undo them. Raising a low-water mark has the same result in either order.
    /// </summary>
    public bool HasRemoval { get; private set; }

    /// <summary>The number of buckets that the record changes.</summary>
    public int BucketCount => _buckets.Count;

    /// <summary>
    /// A changed list of the members that may have voted on workflow method journals, or null if the log already has the current list. It
    /// doesn't cause a record to be written by itself.
    /// </summary>
    public VoterRoll? VoterRoll { get; set; }

    /// <summary>Returns true if the record writes to, merges into, purges or drops the bucket.</summary>
    public bool Touches(int bucket) => _buckets.Contains(bucket);

    /// <summary>
    /// Has the record written even if it changes no cell. It then names the system bucket, because recovery reports a damaged record only
    /// as damage to the buckets that it names.
    /// </summary>
    public void Require() => _buckets.Add(Buckets.System);

    /// <summary>Adds a local write. Returns true if it is the record's first local write to that bucket.</summary>
    public bool AddLocalWrite(int bucket, Cell cell)
    {
        Invariant.Holds(!HasRemoval, "no write follows a removal in the same log record");
        var isFirst = !_localWritesByBucket.TryGetValue(bucket, out var writes);
        if (isFirst) _buckets.Add(bucket);
        (writes ?? (_localWritesByBucket[bucket] = new LocalWriteBatch())).Add(cell);
        _localPayloadBytes += cell.Payload.Length;
        return isFirst;
    }

    /// <summary>Adds a frame from another node. The caller has removed the cells that were already known.</summary>
    public void AddReceived(DeltaFrame frame)
    {
        Invariant.Holds(!HasRemoval, "no frame follows a removal in the same log record");
        _buckets.Add(frame.Bucket);
        _receivedFrames.Add(frame);
    }

    public void AddPurge(PurgeRecord purge)
    {
        _buckets.Add(purge.Bucket);
        _purges.Add(purge);
        HasRemoval |= purge.DroppedTombstones.Count > 0 || purge.Quarantined.Count > 0 || purge.RetiredWriters.Count > 0;
    }

    public void AddDrop(int bucket, ulong lastLocalSeq)
    {
        _buckets.Add(bucket);
        _lastSeqByDroppedBucket[bucket] = lastLocalSeq;
    }

    /// <summary>Returns the local writes as frames, sorted by bucket.</summary>
    public IReadOnlyList<DeltaFrame> BuildLocalFrames(ulong writerId)
    {
        if (_localWritesByBucket.Count == 0) return [];
        var frames = new List<DeltaFrame>(_localWritesByBucket.Count);
        foreach (var bucket in Sorted(_localWritesByBucket.Keys)) _localWritesByBucket[bucket].AddFrames(bucket, writerId, frames);
        return frames;
    }

    /// <summary>
    /// Encodes and clears the record, and returns the request to append it to the log. <paramref name="localFrames"/> is the result of
    /// <see cref="BuildLocalFrames"/>.
    /// </summary>
    public Persist Close(ulong writerId, IReadOnlyList<DeltaFrame> localFrames, HlcTimestamp bound)
    {
        var record = new Persist(Encode(writerId, localFrames, bound), TouchedBuckets.Of(Sorted(_buckets)))
        {
            LocalCellCount = CountCells(localFrames),
        };
        Clear();
        return record;
    }

    public void Clear()
    {
        _buckets.Clear();
        _localWritesByBucket.Clear();
        _receivedFrames.Clear();
        _purges.Clear();
        _lastSeqByDroppedBucket.Clear();
        _localPayloadBytes = 0;
        HasRemoval = false;
        VoterRoll = null;
    }

    private static int CountCells(IReadOnlyList<DeltaFrame> frames)
    {
        var cells = 0;
        for (var index = 0; index < frames.Count; index++) cells += frames[index].Cells.Count;
        return cells;
    }

    private List<int> Sorted(IEnumerable<int> buckets)
    {
        _sortBuffer.Clear();
        _sortBuffer.AddRange(buckets);
        _sortBuffer.Sort();
        return _sortBuffer;
    }

    // This runs for nearly every input, so it reuses its buffer and allocates only the record itself.
    private byte[] Encode(ulong writerId, IReadOnlyList<DeltaFrame> localFrames, HlcTimestamp bound)
    {
        if (_buffer.Capacity > BufferBytesMax) _buffer = new ArrayBufferWriter<byte>(BufferBytes);
        _buffer.ResetWrittenCount();

        // Growing by doubling would allocate up to four times the size of a large value.
        if (_localPayloadBytes > _buffer.Capacity)
            _buffer.GetSpan((int)_localPayloadBytes + (CellOverheadBytes * CountCells(localFrames)) + BufferBytes);
        var writer = new MessagePackWriter(_buffer);
        writer.WriteArrayHeader(VoterRoll is null ? Fields : Fields + 1);
        writer.Write(writerId);
        writer.WriteArrayHeader(localFrames.Count + _receivedFrames.Count);
        foreach (var frame in localFrames) DeltaFrameCodec.Write(ref writer, frame);
        foreach (var frame in _receivedFrames) DeltaFrameCodec.Write(ref writer, frame);
        PurgeRecordCodec.Write(ref writer, _purges);
        WriteDropped(ref writer);
        writer.Write(bound.Value);
        VoterRoll?.Write(ref writer);
        writer.Flush();
        return _buffer.WrittenSpan.ToArray();
    }

    private void WriteDropped(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(_lastSeqByDroppedBucket.Count * 2);
        if (_lastSeqByDroppedBucket.Count == 0) return;
        foreach (var (bucket, seq) in _lastSeqByDroppedBucket) { writer.Write(bucket); writer.Write(seq); }
    }
}
