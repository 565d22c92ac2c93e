using System.Buffers.Binary;

namespace Swim.Core.Replication;

/// <summary>
/// Encodes the coded symbols that repair uses to find differing cells. Each symbol has 8 bytes for the sum and 4 bytes for the checksum,
/// both little endian, followed by the count as a zigzag LEB128 number. The count is usually short, because counts shrink as the index
/// grows.
/// </summary>
internal static class SymbolCodec
{
    private const int FixedBytes = 12;

    /// <summary>The minimum size of an encoded symbol, in bytes.</summary>
    public const int SymbolBytesMin = FixedBytes + 1;

    /// <summary>The maximum size of an encoded symbol, in bytes.</summary>
    public const int SymbolBytesMax = FixedBytes + 5;

    /// <summary>Encodes <paramref name="symbols"/> one after another.</summary>
    public static byte[] Write(IReadOnlyList<CodedSymbol> symbols)
    {
        var bytes = new List<byte>(symbols.Count * (FixedBytes + 2));
        Span<byte> part = stackalloc byte[FixedBytes];
        foreach (var symbol in symbols)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(part, symbol.Sum);
            BinaryPrimitives.WriteUInt32LittleEndian(part[8..], symbol.Check);
            bytes.AddRange(part);
            var count = (uint)((symbol.Count << 1) ^ (symbol.Count >> 31));
            for (; count >= 0x80; count >>= 7) bytes.Add((byte)(count | 0x80));
            bytes.Add((byte)count);
        }

        return [.. bytes];
    }

    /// <summary>
    /// Decodes the output of <see cref="Write"/>. Returns false if the bytes are malformed, or contain more than <paramref name="max"/>
    /// symbols.
    /// </summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, int max, out IReadOnlyList<CodedSymbol> symbols)
    {
        var read = new List<CodedSymbol>();
        symbols = read;
        while (!bytes.IsEmpty)
        {
            if (read.Count == max || bytes.Length < SymbolBytesMin) return false;
            var sum = BinaryPrimitives.ReadUInt64LittleEndian(bytes);
            var check = BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]);
            bytes = bytes[FixedBytes..];
            if (!TryReadCount(ref bytes, out var count)) return false;
            read.Add(new CodedSymbol(sum, check, count));
        }

        return true;
    }

    // Only the shortest form is accepted, so that equal symbols have equal bytes.
    private static bool TryReadCount(ref ReadOnlySpan<byte> bytes, out int count)
    {
        var value = 0UL;
        count = 0;
        for (var i = 0; i < bytes.Length && i < 5; i++)
        {
            value |= (ulong)(bytes[i] & 0x7F) << (7 * i);
            if ((bytes[i] & 0x80) != 0) continue;
            if (value > uint.MaxValue || (i > 0 && bytes[i] == 0)) return false;
            count = (int)((uint)value >> 1) ^ -(int)(value & 1);
            bytes = bytes[(i + 1)..];
            return true;
        }

        return false;
    }
}
