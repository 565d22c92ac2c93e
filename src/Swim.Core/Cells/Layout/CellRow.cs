using System.Runtime.CompilerServices;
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
    public const int PayloadBytesMax = 46;

    private Subkey _subkey;
    private HlcTimestamp _stamp;
    private NodeId _node;
    private Dot _dot;
    private ulong _valueHash;
    private CellKind _kind;
    private byte _length;
    private ShortPayload _payload;

    /// <summary>Takes over the value of a cell; a payload that is too long is left out.</summary>
    public void Set(Cell cell)
    {
        (_subkey, _stamp, _node, _dot, _valueHash, _kind) = (cell.Key.Subkey, cell.Timestamp, cell.Node, cell.Dot, cell.ValueHash, cell.Key.Kind);
        var payload = cell.PayloadBytes;
        _length = (byte)(payload.Length <= PayloadBytesMax ? payload.Length : 0);
        payload.AsSpan(0, _length).CopyTo(_payload);
    }

    /// <summary>Orders by kind and subkey.</summary>
    public readonly int CompareTo(CellKind kind, in Subkey subkey)
    {
        var order = (byte)_kind - (byte)kind;
        return order != 0 ? order : _subkey.CompareTo(subkey);
    }

    /// <summary>The cell; <paramref name="longPayload"/> is what was left out, or null.</summary>
    public readonly Cell ToCell(WorkflowId workflow, byte[]? longPayload) =>
        new(new CellKey(workflow, _kind, _subkey), _stamp, _node, _dot, longPayload ?? _payload[.._length].ToArray(), _valueHash);

    [InlineArray(PayloadBytesMax)]
    private struct ShortPayload
    {
        private byte _first;
    }
}
