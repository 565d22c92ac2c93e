using System.Buffers.Binary;
using Swim.Core.Contract;

namespace Swim.Core.State;

/// <summary>
/// The header that precedes each record in the write-ahead log. It has its own checksum, so even if the record is damaged, the header tells
/// where the next record begins and which buckets are affected. If the header is damaged, a reader searches for the next header's magic
/// bytes.
/// </summary>
/// <remarks>
/// Its little-endian fields, with their sizes in bytes, are the magic (4), the CRC-32C of the rest of the header (4), the record's length
/// (4), its position (8), the number of earlier records that weren't yet durable (4), the record's CRC-32C (4), the number of buckets that
/// it changes (2), and those buckets (2 each).
/// </remarks>
/// <param name="Size">The size of the header.</param>
/// <param name="Length">The size of the record.</param>
/// <param name="Position">The record's position in the log, starting at 1.</param>
/// <param name="UnflushedCount">
/// How many of the preceding records weren't yet durable when this record was appended. All records before those were durable, which lets
/// recovery distinguish damage from a write that a crash interrupted.
/// </param>
/// <param name="Checksum">The checksum of the record.</param>
internal readonly record struct RecordHeader(int Size, uint Length, long Position, uint UnflushedCount, uint Checksum)
{
    /// <summary>The size of a header that lists no bucket.</summary>
    public const int SizeMin = BucketsOffset + 2;

    /// <summary>The size of the longest header.</summary>
    public const int SizeMax = SizeMin + (2 * TouchedBuckets.NamedMax);

    private const int BucketsOffset = 28;

    /// <summary>The first bytes of each header. The sequence can't occur in UTF-8 text.</summary>
    public static ReadOnlySpan<byte> Magic => [0xC5, 0x1F, 0xFE, 0x52];

    /// <summary>The combined size of the header and the record.</summary>
    public int TotalSize => Size + (int)Length;

    /// <summary>The position up to which the log was durable when this record was appended.</summary>
    public long DurableBefore => Position - 1 - UnflushedCount;

    /// <summary>Returns the combined size of a record of that length and its header.</summary>
    public static int TotalSizeOf(int length, TouchedBuckets buckets) => BucketsOffset + buckets.Size + length;

    /// <summary>
    /// Writes a header and its record to the start of <paramref name="destination"/>, which must be large enough. <paramref name="seed"/>
    /// ties the checksums to one file.
    /// </summary>
    public static void Write(
        Span<byte> destination, uint seed, long position, uint unflushedCount, ReadOnlySpan<byte> record, TouchedBuckets buckets)
    {
        var size = BucketsOffset + buckets.Size;
        Magic.CopyTo(destination);
        BinaryPrimitives.WriteInt32LittleEndian(destination[8..], record.Length);
        BinaryPrimitives.WriteInt64LittleEndian(destination[12..], position);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[20..], unflushedCount);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[24..], Crc32C.Of(record, seed));
        buckets.Write(destination[BucketsOffset..]);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[4..], Crc32C.Of(destination[8..size], seed));
        record.CopyTo(destination[size..]);
    }

    /// <summary>Reads a header from the start of <paramref name="bytes"/>. Returns false if there is no intact header.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, uint seed, out RecordHeader header)
    {
        header = default;
        if (bytes.Length < SizeMin || !bytes.StartsWith(Magic)) return false;
        if (TouchedBuckets.SizeOf(bytes[BucketsOffset..]) is not { } bucketListSize || BucketsOffset + bucketListSize > bytes.Length)
            return false;
        var size = BucketsOffset + bucketListSize;
        if (BinaryPrimitives.ReadUInt32LittleEndian(bytes[4..]) != Crc32C.Of(bytes[8..size], seed)) return false;
        header = new RecordHeader(
            size, BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]), BinaryPrimitives.ReadInt64LittleEndian(bytes[12..]),
            BinaryPrimitives.ReadUInt32LittleEndian(bytes[20..]), BinaryPrimitives.ReadUInt32LittleEndian(bytes[24..]));
        return header.Length <= CellLog.RecordBytesMax && header.Position > 0 && header.UnflushedCount < header.Position;
    }

    /// <summary>Returns the buckets that a header lists. <see cref="TryRead"/> must have accepted the same bytes.</summary>
    public static TouchedBuckets BucketsIn(ReadOnlySpan<byte> bytes) => TouchedBuckets.Read(bytes[BucketsOffset..]);
}
