using System.Collections;
using MessagePack;

namespace Swim.Core.Cells;

/// <summary>
/// A list of cells that takes little memory beside the bucket that has them or will get them. A run of small cells is kept as the bytes of
/// a frame, and a run of large ones as cells, which share their payloads with the bucket. It is meant to be read in order, on any thread.
/// </summary>
internal sealed class CompactCells(int bucket) : IReadOnlyList<Cell>
{
    private const int RunLength = 256;

    // A cell as an object takes about as much memory as a payload of this size.
    private const int SmallPayloadBytes = 192;

    // What a frame has for a cell beside its payload, about.
    private const int CellBytes = 24;

    private readonly List<Run> _runs = new(1);
    private List<Cell>? _open;
    private Decoded? _decoded;

    public int Bucket => bucket;

    public int Count { get; private set; }

    /// <summary>About the size of their frame. It is complete once the list is closed.</summary>
    public long Bytes { get; private set; }

    /// <summary>The frame of all cells, where they are kept as one; otherwise null.</summary>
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

    /// <summary>Makes the last cells compact too. Nothing may be added afterwards.</summary>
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
