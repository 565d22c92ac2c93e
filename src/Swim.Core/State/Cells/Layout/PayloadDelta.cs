using System.Buffers.Binary;

namespace Swim.Core.State;

/// <summary>
/// Encodes a cell's payload as its difference from a similar payload, called a template, to save memory. The encoding is used only in
/// memory, never in files or messages.
/// </summary>
/// <remarks>
/// A delta is a sequence of steps. Each step has one byte with the number of literal bytes, those bytes, and three bytes that describe a
/// range to copy from the template: 12 bits for its start and 12 for its length.
/// </remarks>
internal static class PayloadDelta
{
    /// <summary>The maximum length of a payload and of a template.</summary>
    public const int LengthMax = 4_095;

    private const int MatchLengthMin = 8;
    private const int StepOverheadBytes = 4;
    private const int StartBits = 12;

    // Each failed search scans the whole template. After this many failures, the rest of the payload is probably the user's own data.
    private const int MissesMax = 48;

    /// <summary>Encodes a payload into <paramref name="delta"/>. Returns the length of the delta, or -1 if it doesn't fit.</summary>
    public static int Encode(ReadOnlySpan<byte> payload, ReadOnlySpan<byte> template, Span<byte> delta)
    {
        var (written, encodedUpTo, searchFrom) = (0, 0, 0);
        for (int offset = 0, misses = 0; offset + MatchLengthMin <= payload.Length && misses < MissesMax;)
        {
            var start = Find(payload.Slice(offset, MatchLengthMin), template, searchFrom);
            if (start < 0)
            {
                misses++;
                offset += MatchLengthMin / 2;
                continue;
            }

            // Extend the match backward over bytes that the search has skipped.
            for (; offset > encodedUpTo && start > 0 && payload[offset - 1] == template[start - 1]; start--) offset--;
            var length = payload[offset..].CommonPrefixLength(template[start..]);
            if (!TryWriteSteps(payload[encodedUpTo..offset], start, length, delta, ref written)) return -1;
            offset += length;
            encodedUpTo = offset;
            searchFrom = start + length;
        }

        return encodedUpTo == payload.Length || TryWriteSteps(payload[encodedUpTo..], 0, 0, delta, ref written) ? written : -1;
    }

    /// <summary>Reconstructs the payload from a delta and its template.</summary>
    public static byte[] Decode(ReadOnlySpan<byte> delta, ReadOnlySpan<byte> template)
    {
        var payload = new byte[PayloadLengthOf(delta)];
        Decode(delta, template, payload);
        return payload;
    }

    /// <summary>Reconstructs the payload at the start of a buffer, and returns that part.</summary>
    public static Span<byte> Decode(ReadOnlySpan<byte> delta, ReadOnlySpan<byte> template, Span<byte> buffer)
    {
        var rest = buffer;
        for (; !delta.IsEmpty; delta = delta[(delta[0] + StepOverheadBytes)..])
        {
            var (start, length) = CopyRangeOf(delta);
            delta.Slice(1, delta[0]).CopyTo(rest);
            template.Slice(start, length).CopyTo(rest[delta[0]..]);
            rest = rest[(delta[0] + length)..];
        }

        return buffer[..^rest.Length];
    }

    /// <summary>Returns the length of the payload that a delta encodes.</summary>
    public static int PayloadLengthOf(ReadOnlySpan<byte> delta)
    {
        var length = 0;
        for (; !delta.IsEmpty; delta = delta[(delta[0] + StepOverheadBytes)..]) length += delta[0] + CopyRangeOf(delta).Length;
        return length;
    }

    // Searches from the end of the previous match first, because the next match usually follows it.
    private static int Find(ReadOnlySpan<byte> wanted, ReadOnlySpan<byte> template, int searchFrom) =>
        template[searchFrom..].IndexOf(wanted) is >= 0 and var ahead ? searchFrom + ahead : template[..searchFrom].IndexOf(wanted);

    private static (int Start, int Length) CopyRangeOf(ReadOnlySpan<byte> step)
    {
        var copy = BinaryPrimitives.ReadUInt16LittleEndian(step[(step[0] + 1)..]) | (step[step[0] + 3] << 16);
        return (copy & ((1 << StartBits) - 1), copy >> StartBits);
    }

    private static bool TryWriteSteps(ReadOnlySpan<byte> literal, int start, int length, Span<byte> delta, ref int written)
    {
        for (; literal.Length > byte.MaxValue; literal = literal[byte.MaxValue..])
        {
            if (!TryWriteSteps(literal[..byte.MaxValue], 0, 0, delta, ref written)) return false;
        }

        var step = delta[written..];
        if (step.Length < literal.Length + StepOverheadBytes) return false;
        var copy = start | (length << StartBits);
        step[0] = (byte)literal.Length;
        literal.CopyTo(step[1..]);
        BinaryPrimitives.WriteUInt16LittleEndian(step[(literal.Length + 1)..], unchecked((ushort)copy));
        step[literal.Length + 3] = (byte)(copy >> 16);
        written += literal.Length + StepOverheadBytes;
        return true;
    }
}
