using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The in-memory form of a cell, as a struct without the workflow ID. It holds the payload inline if that is short, as nearly all are. It
/// contains no references, so the garbage collector doesn't scan arrays of rows.
/// </summary>
internal struct CellRow
{
    /// <summary>The maximum length of an inline payload.</summary>
    public const int PayloadBytesMax = 45;

    // The value of `_length` that marks bytes that are stored outside the row.
    private const byte LongLength = byte.MaxValue;

    private Subkey _subkey;
    private HlcTimestamp _timestamp;
    private NodeId _node;
    private Dot _dot;
    private CellKind _kind;
    private byte _length;
    private byte _template;

    // Holds either the inline bytes, or the cell's value hash followed by `Slot`.
    private InlinePayload _payload;

    public readonly CellKind Kind => _kind;

    public readonly Subkey Subkey => _subkey;

    public readonly HlcTimestamp Timestamp => _timestamp;

    /// <summary>
    /// 0 if the bytes are the payload itself. Otherwise, they are a <see cref="PayloadDelta"/>, and this is the number of the template (a
    /// similar payload) from which they differ.
    /// </summary>
    public readonly byte Template => _template;

    /// <summary>True if the bytes are stored outside the row.</summary>
    public readonly bool IsLong => _length == LongLength;

    /// <summary>The inline bytes. Valid only if the row isn't long.</summary>
    [UnscopedRef]
    public readonly ReadOnlySpan<byte> Bytes => _payload[.._length];

    /// <summary>The index under which <c>CellPages</c> stores the bytes of a long row.</summary>
    public int Slot
    {
        readonly get => MemoryMarshal.Read<int>(_payload[sizeof(ulong)..]);
        set => MemoryMarshal.Write(_payload[sizeof(ulong)..], value);
    }

    /// <summary>
    /// Copies a cell into the row. If the bytes are too long, the row caches the cell's hash in their place, and the caller stores the
    /// bytes.
    /// </summary>
    public void Set(Cell cell, ReadOnlySpan<byte> bytes, byte template)
    {
        (_subkey, _timestamp, _node, _dot, _kind) = (cell.Key.Subkey, cell.Timestamp, cell.Node, cell.Dot, cell.Key.Kind);
        _template = template;
        _length = bytes.Length <= PayloadBytesMax ? (byte)bytes.Length : LongLength;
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
        new(new CellKey(workflow, _kind, _subkey), _timestamp, _node, _dot, payload, IsLong ? MemoryMarshal.Read<ulong>(_payload) : 0);

    [InlineArray(PayloadBytesMax)]
    private struct InlinePayload
    {
        private byte _first;
    }
}
