using System.Buffers;
using MessagePack;
using Swim.Core.Cells.Journals;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// What the turn under way changes and what the log is to have of it, as one record: <c>[writer, frames, forgettings,
/// [bucket, last own write, ...], bound of stamps]</c>. What was forgotten comes after the frames, the dropped buckets before them.
/// The roll of voters follows as a sixth field where it has changed.
/// </summary>
internal sealed class OpenRecord
{
    /// <summary>Fields of a record before forgetting was known; what follows may be missing.</summary>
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

    /// <summary>True while nothing changed.</summary>
    public bool IsEmpty => _buckets.Count == 0;

    /// <summary>True once this node has written.</summary>
    public bool HasOwn => _own.Count > 0;

    /// <summary>
    /// True once the record removes a tombstone, a workflow or a writer. It accepts no more frames then: replay applies frames first,
    /// so the removal would undo them. Raising a low-water mark has the same result in either order.
    /// </summary>
    public bool HasRemoval { get; private set; }

    /// <summary>Of how many buckets it tells.</summary>
    public int BucketCount => _buckets.Count;

    /// <summary>A roll of voters that no record has yet. It causes no record by itself.</summary>
    public VoterRoll? Roll { get; set; }

    /// <summary>True when something of the bucket was written, received, forgotten or dropped.</summary>
    public bool TellsOf(int bucket) => _buckets.Contains(bucket);

    /// <summary>Takes a write of this node; true for the first in its bucket.</summary>
    public bool AddOwn(int bucket, Cell cell)
    {
        Invariant.Holds(!HasRemoval, "no write follows a removal in the same log record");
        var isFirst = !_own.TryGetValue(bucket, out var writes);
        if (isFirst) _buckets.Add(bucket);
        (writes ?? (_own[bucket] = new OwnWrites())).Add(cell);
        return isFirst;
    }

    /// <summary>Takes a frame of another node, as far as it was news.</summary>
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

    /// <summary>This node's own writes as frames, ascending by bucket.</summary>
    public IReadOnlyList<DeltaFrame> OwnFrames(ulong writerId)
    {
        if (_own.Count == 0) return [];
        var frames = new List<DeltaFrame>(_own.Count);
        foreach (var bucket in Ascending(_own.Keys)) _own[bucket].AddFrames(bucket, writerId, frames);
        return frames;
    }

    /// <summary>What is to be appended; <paramref name="own"/> are the <see cref="OwnFrames"/>.</summary>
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

    // With each input: nothing is made here but the record, where nothing is there for it.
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
