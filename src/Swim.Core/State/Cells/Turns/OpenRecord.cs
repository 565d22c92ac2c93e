using System.Buffers;
using MessagePack;
using Swim.Core.Cells.Journals;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>Collects the changes of the current turn, and encodes them as one record of the write-ahead log.</summary>
/// <remarks>
/// A record is <c>[writer, frames, purges, [dropped bucket, last local write, …], timestamp bound]</c>. The list of possible voters follows
/// as a sixth field if it has changed. Replay applies the dropped buckets first, then the frames, and then the purges.
/// </remarks>
internal sealed class OpenRecord
{
    /// <summary>The number of fields in the oldest record format, which predates deletion. All later fields are optional.</summary>
    public const int FieldsMin = 2;

    private const int Fields = 5;
    private const int BufferBytes = 4 * 1024;
    private const int BufferBytesMax = 1024 * 1024;
    private readonly HashSet<int> _buckets = [];
    private readonly Dictionary<int, OwnWrites> _own = [];
    private readonly List<DeltaFrame> _received = [];
    private readonly List<Forgetting> _forgettings = [];
    private readonly SortedDictionary<int, ulong> _dropped = [];
    private readonly List<int> _sorted = [];
    private ArrayBufferWriter<byte> _buffer = new(BufferBytes);

    /// <summary>True while the record has no changes.</summary>
    public bool IsEmpty => _buckets.Count == 0;

    /// <summary>True if the record contains a local write.</summary>
    public bool HasOwn => _own.Count > 0;

    /// <summary>
    /// True once the record removes a tombstone, a workflow or a writer. It then accepts no more frames, because replay applies frames
    /// first and the removal would undo them. Raising a low-water mark has the same result in either order.
    /// </summary>
    public bool HasRemoval { get; private set; }

    /// <summary>The number of buckets that the record changes.</summary>
    public int BucketCount => _buckets.Count;

    /// <summary>A changed list of possible voters that hasn't been logged yet. It doesn't cause a record to be written by itself.</summary>
    public VoterRoll? Roll { get; set; }

    /// <summary>Returns true if the record writes to, merges into, purges or drops the bucket.</summary>
    public bool TellsOf(int bucket) => _buckets.Contains(bucket);

    /// <summary>Adds a local write. Returns true if it is the record's first local write to that bucket.</summary>
    public bool AddOwn(int bucket, Cell cell)
    {
        Invariant.Holds(!HasRemoval, "no write follows a removal in the same log record");
        var isFirst = !_own.TryGetValue(bucket, out var writes);
        if (isFirst) _buckets.Add(bucket);
        (writes ?? (_own[bucket] = new OwnWrites())).Add(cell);
        return isFirst;
    }

    /// <summary>Adds a frame from another node. The caller has removed the cells that were already known.</summary>
    public void AddReceived(DeltaFrame frame)
    {
        Invariant.Holds(!HasRemoval, "no frame follows a removal in the same log record");
        _buckets.Add(frame.Bucket);
        _received.Add(frame);
    }

    public void AddForgetting(Forgetting forgetting)
    {
        _buckets.Add(forgetting.Bucket);
        _forgettings.Add(forgetting);
        HasRemoval |= forgetting.Dropped.Count > 0 || forgetting.SetAside.Count > 0 || forgetting.Retired.Count > 0;
    }

    public void AddDrop(int bucket, ulong lastOwnWrite)
    {
        _buckets.Add(bucket);
        _dropped[bucket] = lastOwnWrite;
    }

    /// <summary>Returns the local writes as frames, sorted by bucket.</summary>
    public IReadOnlyList<DeltaFrame> OwnFrames(ulong writerId)
    {
        if (_own.Count == 0) return [];
        var frames = new List<DeltaFrame>(_own.Count);
        foreach (var bucket in Ascending(_own.Keys)) _own[bucket].AddFrames(bucket, writerId, frames);
        return frames;
    }

    /// <summary>
    /// Encodes and clears the record, and returns the request to append it to the log. <paramref name="own"/> is the result of
    /// <see cref="OwnFrames"/>.
    /// </summary>
    public Persist Close(ulong writerId, IReadOnlyList<DeltaFrame> own, HlcTimestamp bound)
    {
        var record = new Persist(Encode(writerId, own, bound), TouchedBuckets.Of(Ascending(_buckets))) { OwnCells = CellsIn(own) };
        Clear();
        return record;
    }

    public void Clear()
    {
        _buckets.Clear();
        _own.Clear();
        _received.Clear();
        _forgettings.Clear();
        _dropped.Clear();
        HasRemoval = false;
        Roll = null;
    }

    private static int CellsIn(IReadOnlyList<DeltaFrame> frames)
    {
        var cells = 0;
        for (var at = 0; at < frames.Count; at++) cells += frames[at].Cells.Count;
        return cells;
    }

    private List<int> Ascending(IEnumerable<int> buckets)
    {
        _sorted.Clear();
        _sorted.AddRange(buckets);
        _sorted.Sort();
        return _sorted;
    }

    // This runs for nearly every input, so it reuses its buffer and allocates only the record itself.
    private byte[] Encode(ulong writerId, IReadOnlyList<DeltaFrame> own, HlcTimestamp bound)
    {
        if (_buffer.Capacity > BufferBytesMax) _buffer = new ArrayBufferWriter<byte>(BufferBytes);
        _buffer.ResetWrittenCount();
        var writer = new MessagePackWriter(_buffer);
        writer.WriteArrayHeader(Roll is null ? Fields : Fields + 1);
        writer.Write(writerId);
        writer.WriteArrayHeader(own.Count + _received.Count);
        foreach (var frame in own) DeltaFrameCodec.Write(ref writer, frame);
        foreach (var frame in _received) DeltaFrameCodec.Write(ref writer, frame);
        ForgettingCodec.Write(ref writer, _forgettings);
        WriteDropped(ref writer);
        writer.Write(bound.Value);
        Roll?.Write(ref writer);
        writer.Flush();
        return _buffer.WrittenSpan.ToArray();
    }

    private void WriteDropped(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(_dropped.Count * 2);
        if (_dropped.Count == 0) return;
        foreach (var (bucket, seq) in _dropped) { writer.Write(bucket); writer.Write(seq); }
    }
}
