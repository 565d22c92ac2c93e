using System.Collections;
using MessagePack;

namespace Swim.Core.Cells;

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
    private const int RunLength = 256;

    // A cell object uses about as much memory as a payload of this size.
    private const int SmallPayloadBytes = 192;

    // The approximate size of a serialized cell without its payload.
    private const int CellBytes = 24;

    private readonly List<Run> _runs = new(1);

    // The last segment while cells are still being added to it.
    private List<Cell>? _open;

    // Caches the serialized segment that was read last.
    private Decoded? _decoded;

    public int Bucket => bucket;

    public int Count { get; private set; }

    /// <summary>The approximate serialized size of the cells. It covers all cells only after the list is closed.</summary>
    public long Bytes { get; private set; }

    /// <summary>The serialized frame of all cells if they are stored as a single frame, and otherwise null.</summary>
    public byte[]? Frame => _runs is [var only] && _open is null ? only.Frame : null;

    public Cell this[int index] => RunAt(index / RunLength)[index % RunLength];

    public static CompactCells Of(int bucket, IEnumerable<Cell> cells)
    {
        var list = new CompactCells(bucket);
        foreach (var cell in cells) list.Add(cell);
        list.Close();
        return list;
    }

    public void Add(Cell cell)
    {
        if (_open is { Count: RunLength }) Close();
        (_open ??= []).Add(cell);
        Count++;
    }

    /// <summary>Compacts the last segment. The caller must not add cells afterward.</summary>
    public void Close()
    {
        if (_open is not { } cells) return;
        _open = null;
        var payloadBytes = cells.Sum(static cell => cell.Payload.Length);
        var isShared = payloadBytes >= cells.Count * SmallPayloadBytes;
        var frame = isShared ? null : CellPayloads.Write((ref writer) => DeltaFrameCodec.Write(ref writer, DeltaFrame.Repair(bucket, cells, null)));
        _runs.Add(new Run(isShared ? cells : null, frame));
        Bytes += frame?.Length ?? (payloadBytes + (cells.Count * CellBytes));
    }

    public IEnumerator<Cell> GetEnumerator()
    {
        for (var number = 0; number * RunLength < Count; number++)
        {
            foreach (var cell in RunAt(number)) yield return cell;
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private IReadOnlyList<Cell> RunAt(int number)
    {
        if (number == _runs.Count) return _open!;
        if (_runs[number].Cells is { } shared) return shared;
        if (_decoded is { } last && last.Number == number) return last.Cells;
        var reader = new MessagePackReader(_runs[number].Frame);
        var cells = DeltaFrameCodec.Read(ref reader).Cells;
        _decoded = new Decoded(number, cells);
        return cells;
    }

    private readonly record struct Run(List<Cell>? Cells, byte[]? Frame);

    private sealed record Decoded(int Number, IReadOnlyList<Cell> Cells);
}
