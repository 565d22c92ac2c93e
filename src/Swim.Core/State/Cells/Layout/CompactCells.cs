using System.Collections;
using MessagePack;

namespace Swim.Core.State;

/// <summary>
/// An append-only list of cells that needs little memory in addition to their bucket. Checkpoints, backups and archiving use it to hold
/// many cells at once. It is meant to be read in order, and any thread can read it.
/// </summary>
/// <remarks>
/// The cells are grouped into segments. A segment of small cells is stored as a serialized frame, which is smaller than the objects. A
/// segment of large cells is stored as objects, which share their payloads with the bucket.
/// </remarks>
internal sealed class CompactCells(int bucket) : IReadOnlyList<Cell>
{
    private const int SegmentLength = 256;

    // A cell object uses about as much memory as a payload of this size.
    private const int SmallPayloadBytes = 192;

    // The approximate size of a serialized cell without its payload.
    private const int CellOverheadBytes = 24;

    private readonly List<CellSegment> _segments = new(1);

    // The last segment while cells are still being added to it.
    private List<Cell>? _openSegment;

    // Caches the serialized segment that was read last.
    private DecodedSegment? _lastDecoded;

    public int Bucket => bucket;

    public int Count { get; private set; }

    /// <summary>The approximate serialized size of the cells. It covers all cells only after the list is closed.</summary>
    public long Bytes { get; private set; }

    /// <summary>The serialized frame of all cells if they are stored as a single frame, and otherwise null.</summary>
    public byte[]? Frame => _segments is [var only] && _openSegment is null ? only.Frame : null;

    public Cell this[int index] => SegmentAt(index / SegmentLength)[index % SegmentLength];

    public static CompactCells Of(int bucket, IEnumerable<Cell> cells)
    {
        var list = new CompactCells(bucket);
        foreach (var cell in cells) list.Add(cell);
        list.Close();
        return list;
    }

    public void Add(Cell cell)
    {
        if (_openSegment is { Count: SegmentLength }) Close();
        (_openSegment ??= []).Add(cell);
        Count++;
    }

    /// <summary>Compacts the last segment. Unless that segment is full, the caller must not add cells afterward.</summary>
    public void Close()
    {
        if (_openSegment is not { } cells) return;
        _openSegment = null;
        var payloadBytes = cells.Sum(static cell => cell.Payload.Length);
        var keepsObjects = payloadBytes >= cells.Count * SmallPayloadBytes;
        var frame = keepsObjects
            ? null
            : CellPayloads.Write((ref writer) => DeltaFrameCodec.Write(ref writer, DeltaFrame.Repair(bucket, cells, null)));
        _segments.Add(new CellSegment(keepsObjects ? cells : null, frame));
        Bytes += frame?.Length ?? (payloadBytes + (cells.Count * CellOverheadBytes));
    }

    public IEnumerator<Cell> GetEnumerator()
    {
        for (var number = 0; number * SegmentLength < Count; number++)
        {
            foreach (var cell in SegmentAt(number)) yield return cell;
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private IReadOnlyList<Cell> SegmentAt(int number)
    {
        if (number == _segments.Count) return _openSegment!;
        if (_segments[number].Cells is { } objects) return objects;
        if (_lastDecoded is { } last && last.Number == number) return last.Cells;
        var reader = new MessagePackReader(_segments[number].Frame);
        var cells = DeltaFrameCodec.Read(ref reader).Cells;
        _lastDecoded = new DecodedSegment(number, cells);
        return cells;
    }

    private readonly record struct CellSegment(List<Cell>? Cells, byte[]? Frame);

    private sealed record DecodedSegment(int Number, IReadOnlyList<Cell> Cells);
}
