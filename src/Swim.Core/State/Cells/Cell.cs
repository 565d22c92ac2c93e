using System.Runtime.InteropServices;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The smallest unit of replicated state, such as a workflow's definition or one task's status. A cell is immutable. It has a
/// <see cref="CellKey"/>, a payload, and the timestamp, node and dot (unique write ID) of its last write. When two cells have the same key,
/// the greater one according to <see cref="CompareTo"/> wins the merge, so the cells of a key form a join-semilattice.
/// </summary>
internal sealed class Cell
{
    private const ulong WideSeed = 0x9E3779B97F4A7C15;
    private readonly byte[] _payload;
    private object? _decoded;

    // 0 until the hash has been computed.
    private ulong _valueHash;

    /// <summary>
    /// Creates a cell. The payload must come from this node, or be validated with <see cref="TryCheck"/>. A payload that is a slice of a
    /// larger buffer is copied, so that the cell doesn't keep that buffer alive.
    /// </summary>
    public Cell(CellKey key, HlcTimestamp stamp, NodeId node, Dot dot, ReadOnlyMemory<byte> payload)
    {
        Key = key;
        Timestamp = stamp;
        Node = node;
        Dot = dot;
        _payload = MemoryMarshal.TryGetArray(payload, out var array) && array.Array!.Length == payload.Length
            ? array.Array
            : payload.ToArray();
    }

    /// <summary>
    /// Recreates a stored cell whose hash is already known. A <paramref name="valueHash"/> of 0 means that it is unknown.
    /// </summary>
    internal Cell(CellKey key, HlcTimestamp timestamp, NodeId node, Dot dot, byte[] payload, ulong valueHash)
        : this(key, timestamp, node, dot, payload) =>
        _valueHash = valueHash;

    /// <summary>The maximum size of a payload: 64 KiB.</summary>
    public const int PayloadBytesMax = 64 * 1024;

    /// <summary>The key that identifies the cell.</summary>
    public CellKey Key { get; }

    /// <summary>When the cell was written.</summary>
    public HlcTimestamp Timestamp { get; }

    /// <summary>The node that wrote the cell.</summary>
    public NodeId Node { get; }

    /// <summary>The unique ID of the write.</summary>
    public Dot Dot { get; }

    /// <summary>True if the cell is older than its writer ID, which is so if <c>CellReissuer</c> has given it a new dot.</summary>
    internal bool IsReissued => WriterId.WasTakenAfter(Dot.Writer, Timestamp);

    /// <summary>Returns true if the cells differ at most in their dots.</summary>
    internal bool HasSameContent(Cell other) =>
        Key == other.Key && Timestamp == other.Timestamp && Node == other.Node && Payload.Span.SequenceEqual(other.Payload.Span);

    /// <summary>The dot by which other cells refer to a result. It is the dot of the result's first write.</summary>
    internal Dot ResultTag => new(Key.Subkey.B, Key.Subkey.C);

    /// <summary>The value in its canonical encoding.</summary>
    public ReadOnlyMemory<byte> Payload => _payload;

    /// <summary>The payload's array. Callers must not modify it, because copies of the cell share it.</summary>
    internal byte[] PayloadBytes => _payload;

    /// <summary>A hash of everything except the key. It is computed once, and is never 0.</summary>
    public ulong ValueHash => _valueHash != 0 ? _valueHash : _valueHash = HashValue();

    /// <summary>A 64-bit hash of the key and the value, by which repair identifies the cell.</summary>
    public ulong Digest => StableHash.Of(Key.Hash, ValueHash);

    /// <summary>A 128-bit hash of the key and the value, which is the cell's contribution to its bucket's digest.</summary>
    public UInt128 WideDigest
    {
        get
        {
            var key = Key.Hash;
            return new UInt128(StableHash.Of(key, ValueHash), StableHash.Of(key, ValueHash, WideSeed));
        }
    }

    /// <summary>The decoded payload of a validated cell of kind <see cref="CellKind.Status"/>. The value is cached.</summary>
    public TaskStatus Status
    {
        get
        {
            if (_decoded is TaskStatus cached) return cached;
            var reader = new MessagePackReader(Payload);
            return (TaskStatus)(_decoded = TaskStatusCodec.Read(ref reader, Timestamp, Node));
        }
    }

    /// <summary>Decodes the payload of a cell of any other kind, and caches the result.</summary>
    internal T GetDecoded<T>(Func<Cell, T> decode) where T : class => _decoded as T ?? (T)(_decoded = decode(this));

    /// <summary>Compares two cells that have the same key. The order is total, and the greater cell wins a merge.</summary>
    public int CompareTo(Cell other) => LwwRegister.Compare(this, other);

    /// <summary>Returns true if both cells have identical keys and values.</summary>
    public bool SameAs(Cell other) => Key == other.Key && Timestamp == other.Timestamp && CompareTo(other) == 0;

    /// <summary>
    /// Returns true if this version can store the cell. Its dot must be valid, its payload must be within the size limit, and the payload
    /// of a known kind must be well-formed.
    /// </summary>
    public bool TryCheck()
    {
        if (_payload.Length > PayloadBytesMax || Dot.Writer == 0 || Dot.Seq == 0) return false;
        try
        {
            return CellPayloads.IsWellFormed(this);
        }
        catch (Exception e) when (Malformed.IsParseError(e))
        {
            return false;
        }
    }

    private ulong HashValue()
    {
        var originHash = StableHash.Of(Timestamp.Value, Node.Value);
        var writeHash = StableHash.Of(Dot.Writer, Dot.Seq, originHash);
        var hash = StableHash.Of(_payload, writeHash);
        return hash == 0 ? 1 : hash;
    }
}
