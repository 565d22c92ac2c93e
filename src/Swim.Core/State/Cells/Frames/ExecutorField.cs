using System.Buffers.Binary;

namespace Swim.Core.Cells;

/// <summary>
/// Removes the executor's node ID from the payload of a task status when a frame is serialized, and puts it back when the frame is read.
/// The ID is half of a typical claim's bytes, so a frame stores it once in its table of nodes. The round trip is exact for any payload,
/// which matters because cells are compared and hashed with their complete payloads.
/// </summary>
internal static class ExecutorField
{
    // MessagePack type codes: the smallest and largest one-byte array headers that can hold an executor, and the range of unsigned
    // integers.
    private const byte FourFields = 0x94;
    private const byte LastFixArray = 0x9F;
    private const byte UInt8 = 0xCC;
    private const byte UInt64 = 0xCF;
    private const int Bytes = 1 + sizeof(ulong);

    // The generation, the state and the attempt precede the executor.
    private const int FieldsBefore = 3;

    /// <summary>
    /// Finds the offset of an executor that is encoded in 9 bytes. Returns false for a payload of any other kind or form, which is then
    /// serialized unchanged.
    /// </summary>
    public static bool TryFind(Cell cell, out int place, out ulong executor)
    {
        (place, executor) = (0, 0);
        if (cell.Key.Kind != CellKind.Status) return false;
        var payload = cell.Payload.Span;
        place = PlaceIn(payload);
        if (place < 0 || payload.Length < place + Bytes || payload[place] != UInt64) return false;
        executor = BinaryPrimitives.ReadUInt64BigEndian(payload[(place + 1)..]);
        return true;
    }

    /// <summary>Returns the parts of the payload before and after the executor at <paramref name="place"/>.</summary>
    public static (ReadOnlyMemory<byte> Head, ReadOnlyMemory<byte> Tail) Cut(Cell cell, int place) => (cell.Payload[..place], cell.Payload[(place + Bytes)..]);

    /// <summary>Restores the original payload. Returns null if <paramref name="cut"/> isn't the remainder of a status.</summary>
    public static byte[]? Insert(ReadOnlySpan<byte> cut, ulong executor)
    {
        var place = PlaceIn(cut);
        if (place < 0) return null;
        var payload = new byte[cut.Length + Bytes];
        cut[..place].CopyTo(payload);
        payload[place] = UInt64;
        BinaryPrimitives.WriteUInt64BigEndian(payload.AsSpan(place + 1), executor);
        cut[place..].CopyTo(payload.AsSpan(place + Bytes));
        return payload;
    }

    // Returns the offset after the array header and three unsigned integers, or -1 if the payload doesn't begin that way.
    private static int PlaceIn(ReadOnlySpan<byte> payload)
    {
        if (payload.Length == 0 || payload[0] is < FourFields or > LastFixArray) return -1;
        var place = 1;
        for (var field = 0; field < FieldsBefore; field++)
        {
            if (place >= payload.Length) return -1;
            var code = payload[place];

            // A code below 0x80 is itself the value. The codes from `UInt8` to `UInt64` are followed by 1, 2, 4 or 8 bytes.
            if (code >= 0x80 && code is < UInt8 or > UInt64) return -1;
            place += code < 0x80 ? 1 : 1 + (1 << (code - UInt8));
        }

        return place <= payload.Length ? place : -1;
    }
}
