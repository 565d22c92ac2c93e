using System.Buffers.Binary;

namespace Swim.Core.State;

/// <summary>
/// Removes the executor's node ID from the payload of a task status when a frame is serialized, and puts it back when the frame is read.
/// The ID is half of a typical claim's bytes, so a frame stores it once in its table of nodes. The round trip is exact for any payload,
/// which matters because cells are compared and hashed with their complete payloads.
/// </summary>
internal static class ExecutorField
{
    // MessagePack type codes: the smallest and largest one-byte array headers that can hold an executor, and the range of unsigned
    // integers.
    private const byte FixArrayOfFour = 0x94;
    private const byte LastFixArray = 0x9F;
    private const byte UInt8 = 0xCC;
    private const byte UInt64 = 0xCF;
    private const int ExecutorBytes = 1 + sizeof(ulong);

    // The generation, the state and the attempt precede the executor.
    private const int FieldsBefore = 3;

    /// <summary>
    /// Finds the offset of an executor that is encoded in 9 bytes. Returns false for a payload of any other kind or form, which is then
    /// serialized unchanged.
    /// </summary>
    public static bool TryFind(Cell cell, out int offset, out ulong executor)
    {
        (offset, executor) = (0, 0);
        if (cell.Key.Kind != CellKind.Status) return false;
        var payload = cell.Payload.Span;
        offset = OffsetIn(payload);
        if (offset < 0 || payload.Length < offset + ExecutorBytes || payload[offset] != UInt64) return false;
        executor = BinaryPrimitives.ReadUInt64BigEndian(payload[(offset + 1)..]);
        return true;
    }

    /// <summary>Returns the parts of the payload before and after the executor at <paramref name="offset"/>.</summary>
    public static (ReadOnlyMemory<byte> Before, ReadOnlyMemory<byte> After) Cut(Cell cell, int offset) =>
        (cell.Payload[..offset], cell.Payload[(offset + ExecutorBytes)..]);

    /// <summary>
    /// Restores the original payload. Returns null if <paramref name="withoutExecutor"/> isn't the remainder of a status.
    /// </summary>
    public static byte[]? Insert(ReadOnlySpan<byte> withoutExecutor, ulong executor)
    {
        var offset = OffsetIn(withoutExecutor);
        if (offset < 0) return null;
        var payload = new byte[withoutExecutor.Length + ExecutorBytes];
        withoutExecutor[..offset].CopyTo(payload);
        payload[offset] = UInt64;
        BinaryPrimitives.WriteUInt64BigEndian(payload.AsSpan(offset + 1), executor);
        withoutExecutor[offset..].CopyTo(payload.AsSpan(offset + ExecutorBytes));
        return payload;
    }

    // Returns the offset after the array header and three unsigned integers, or -1 if the payload doesn't begin that way.
    private static int OffsetIn(ReadOnlySpan<byte> payload)
    {
        if (payload.Length == 0 || payload[0] is < FixArrayOfFour or > LastFixArray) return -1;
        var offset = 1;
        for (var field = 0; field < FieldsBefore; field++)
        {
            if (offset >= payload.Length) return -1;
            var code = payload[offset];

            // A code below 0x80 is itself the value. The codes from `UInt8` to `UInt64` are followed by 1, 2, 4 or 8 bytes.
            if (code >= 0x80 && code is < UInt8 or > UInt64) return -1;
            offset += code < 0x80 ? 1 : 1 + (1 << (code - UInt8));
        }

        return offset <= payload.Length ? offset : -1;
    }
}
