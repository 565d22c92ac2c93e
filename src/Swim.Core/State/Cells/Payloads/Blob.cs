using System.Buffers;
using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// A possibly large byte string, as it appears in a cell's payload. A short string is stored inline. For a longer one, the payload has only
/// the length and a 128-bit hash, which identify the chunk cells (<see cref="CellKind.Chunk"/>) of the same workflow that hold the bytes.
/// Equal bytes have equal chunks, whichever node wrote them.
/// </summary>
internal sealed class Blob
{
    /// <summary>The maximum length of a blob that is stored inline.</summary>
    public const int InlineBytesMax = 4 * 1024;

    /// <summary>The size of a chunk. A blob's last chunk can be shorter.</summary>
    public const int ChunkBytes = 60 * 1024;

    /// <summary>The maximum length of a blob, which is what fits in a log record and in a message between nodes.</summary>
    public const int BytesMax = WorkflowLimits.DefinitionBytesMax;

    private static readonly Blob Empty = new(default, 0, 0);

    private readonly ReadOnlyMemory<byte> _inline;
    private readonly UInt128 _hash;

    private Blob(ReadOnlyMemory<byte> inline, int length, UInt128 hash) => (_inline, Length, _hash) = (inline, length, hash);

    /// <summary>The length in bytes.</summary>
    public int Length { get; }

    /// <summary>The number of chunks, or 0 if the bytes are stored inline.</summary>
    public int ChunkCount => Length <= InlineBytesMax ? 0 : (Length + ChunkBytes - 1) / ChunkBytes;

    /// <summary>The bytes of an inline blob. The value is empty if the blob has chunks.</summary>
    internal ReadOnlyMemory<byte> Inline => _inline;

    /// <summary>A 64-bit hash of the content. Equal bytes have equal fingerprints.</summary>
    public ulong Fingerprint => ChunkCount == 0 ? StableHash.Of(_inline.Span) : (ulong)_hash;

    /// <summary>Returns the <see cref="Fingerprint"/> that a blob with these bytes would have.</summary>
    internal static ulong FingerprintOf(ReadOnlySpan<byte> bytes) =>
        bytes.Length <= InlineBytesMax ? StableHash.Of(bytes) : (ulong)StableHash.Of128(bytes);

    /// <summary>Creates the blob for <paramref name="bytes"/>. If it has chunks, the caller must store them.</summary>
    public static Blob Of(ReadOnlyMemory<byte> bytes)
    {
        Invariant.Holds(bytes.Length <= BytesMax, "a blob is no longer than the cap");
        if (bytes.IsEmpty) return Empty;
        return bytes.Length <= InlineBytesMax
            ? new Blob(bytes, bytes.Length, 0)
            : new Blob(default, bytes.Length, StableHash.Of128(bytes.Span));
    }

    /// <summary>Returns the subkey of a chunk's cell.</summary>
    public Subkey KeyOf(int chunk) => new((ulong)(_hash >> 64), (ulong)_hash, (ulong)chunk);

    /// <summary>Returns one chunk of <paramref name="bytes"/>, which is a blob's whole content.</summary>
    public static ReadOnlyMemory<byte> ChunkOf(ReadOnlyMemory<byte> bytes, int chunk) =>
        bytes.Slice(chunk * ChunkBytes, Math.Min(ChunkBytes, bytes.Length - (chunk * ChunkBytes)));

    /// <summary>
    /// Returns the whole content, using <paramref name="find"/> to look up each chunk. Returns null if a chunk is missing. Chunks that
    /// don't match the hash count as missing, so wrong bytes are never returned.
    /// </summary>
    public ReadOnlyMemory<byte>? Assemble(Func<Subkey, ReadOnlyMemory<byte>?> find)
    {
        if (ChunkCount == 0) return _inline;
        var bytes = new byte[Length];
        for (var chunk = 0; chunk < ChunkCount; chunk++)
        {
            var destination = bytes.AsSpan(chunk * ChunkBytes, Math.Min(ChunkBytes, Length - (chunk * ChunkBytes)));
            if (find(KeyOf(chunk)) is not { } part || part.Length != destination.Length) return null;
            part.Span.CopyTo(destination);
        }

        if (StableHash.Of128(bytes) != _hash) return null;
        return bytes;
    }

    /// <summary>Returns true if every chunk is present.</summary>
    public bool IsWhole(Func<Subkey, bool> has)
    {
        for (var chunk = 0; chunk < ChunkCount; chunk++)
        {
            if (!has(KeyOf(chunk))) return false;
        }

        return true;
    }

    /// <summary>Writes the canonical form: the inline bytes, or <c>[length, high half of hash, low half of hash]</c>.</summary>
    public void Write(ref MessagePackWriter writer)
    {
        if (ChunkCount == 0)
        {
            writer.Write(_inline.Span);
            return;
        }

        writer.WriteArrayHeader(3);
        writer.Write(Length);
        writer.Write((ulong)(_hash >> 64));
        writer.Write((ulong)_hash);
    }

    /// <summary>
    /// Reads the form that <see cref="Write"/> writes, and copies any inline bytes. Throws <see cref="MessagePackSerializationException"/>
    /// for any other input.
    /// </summary>
    public static Blob Read(ref MessagePackReader reader)
    {
        var blob = ReadWithoutCopy(ref reader);
        return blob.ChunkCount == 0 ? Of(blob._inline.ToArray()) : blob;
    }

    /// <summary>Reads a blob without copying its inline bytes. Use this method only on a cell's payload, which never changes.</summary>
    internal static Blob ReadWithoutCopy(ref MessagePackReader reader)
    {
        if (reader.NextMessagePackType != MessagePackType.Array)
        {
            var bytes = reader.ReadBytes();
            Expect(bytes is { Length: <= InlineBytesMax });
            if (bytes is { IsEmpty: true }) return Empty;
            return new Blob(bytes!.Value.IsSingleSegment ? bytes.Value.First : bytes.Value.ToArray(), (int)bytes.Value.Length, 0);
        }

        Expect(reader.ReadArrayHeader() == 3);
        var length = reader.ReadInt32();
        Expect(length is > InlineBytesMax and <= BytesMax);
        return new Blob(default, length, new UInt128(reader.ReadUInt64(), reader.ReadUInt64()));
    }

    internal static bool IsValidChunk(Cell cell) =>
        cell.Payload.Length is > 0 and <= ChunkBytes && cell.Key.Subkey.C <= BytesMax / ChunkBytes;

    private static void Expect(bool condition)
    {
        if (!condition) throw new MessagePackSerializationException("This is not a blob.");
    }
}
