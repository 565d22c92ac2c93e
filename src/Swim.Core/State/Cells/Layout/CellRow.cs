using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Swim.Core.Clocks;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// A cell as a value, without its workflow, and with its payload where that is short, as nearly all are. It has no references: the collector does not look
/// into arrays of it.
/// </summary>
internal struct CellRow
{
    /// <summary>Longest payload that stands in the row.</summary>
    public const int PayloadBytesMax = 45;

    private const byte LongMark = byte.MaxValue;

    private Subkey _subkey;
    private HlcTimestamp _stamp;
    private NodeId _node;
    private Dot _dot;
    private CellKind _kind;
    private byte _length;
    private byte _template;
    private ShortPayload _payload;

    public readonly CellKind Kind => _kind;

    public readonly Subkey Subkey => _subkey;

    public readonly HlcTimestamp Timestamp => _stamp;

    /// <summary>Unless this is 0, the bytes are a <see cref="PayloadDelta"/> from the template with this number.</summary>
    public readonly byte Template => _template;

    /// <summary>True if the bytes are kept beside the row.</summary>
    public readonly bool IsLong => _length == LongMark;

    /// <summary>The bytes of a row that is not long.</summary>
    [UnscopedRef]
    public readonly ReadOnlySpan<byte> Bytes => _payload[.._length];

    /// <summary>Where the bytes of a long row are kept.</summary>
    public int Slot
    {
        readonly get => MemoryMarshal.Read<int>(_payload[sizeof(ulong)..]);
        set => MemoryMarshal.Write(_payload[sizeof(ulong)..], value);
    }

    /// <summary>Takes over the value of a cell. In the place of bytes that are too long it keeps the cell's hash.</summary>
    public void Set(Cell cell, ReadOnlySpan<byte> bytes, byte template)
    {
        (_subkey, _stamp, _node, _dot, _kind) = (cell.Key.Subkey, cell.Timestamp, cell.Node, cell.Dot, cell.Key.Kind);
        _template = template;
        _length = bytes.Length <= PayloadBytesMax ? (byte)bytes.Length : LongMark;
        if (IsLong) MemoryMarshal.Write(_payload, cell.ValueHash);
        else bytes.CopyTo(_payload);
    }

    /// <summary>Orders by kind and subkey.</summary>
    public readonly int CompareTo(CellKind kind, in Subkey subkey)
    {
        var order = (byte)_kind - (byte)kind;
        return order != 0 ? order : _subkey.CompareTo(subkey);
    }

    public readonly Cell ToCell(WorkflowId workflow, byte[] payload) =>
        new(new CellKey(workflow, _kind, _subkey), _stamp, _node, _dot, payload, IsLong ? MemoryMarshal.Read<ulong>(_payload) : 0);

    [InlineArray(PayloadBytesMax)]
    private struct ShortPayload
    {
        private byte _first;
    }
}
