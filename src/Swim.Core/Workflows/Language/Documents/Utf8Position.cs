using System.Buffers;
using System.Text;

namespace Swim.Core.Workflows;

/// <summary>Locates errors in UTF-8 text.</summary>
internal static class Utf8Position
{
    /// <summary>Returns the offset of the first byte that isn't valid UTF-8, or the length if all bytes are valid.</summary>
    public static int FirstInvalid(ReadOnlySpan<byte> utf8)
    {
        var at = 0;
        while (Rune.DecodeFromUtf8(utf8[at..], out _, out var used) == OperationStatus.Done) at += used;
        return at;
    }

    /// <summary>Returns the line and column of a byte, starting at 1. A line ends with \n, \r\n or \r.</summary>
    public static (int Line, int Column) PlaceOf(ReadOnlySpan<byte> utf8, int offset)
    {
        var (line, column) = (1, 1);
        AdvanceLocation(utf8, 0, offset, ref line, ref column);
        return (line, column);
    }

    /// <summary>Advances a line and column from the offset <paramref name="from"/> to the offset <paramref name="to"/>.</summary>
    public static void AdvanceLocation(ReadOnlySpan<byte> utf8, int from, int to, ref int line, ref int column)
    {
        // Skip the leading printable ASCII quickly. In the rest, UTF-8 continuation bytes don't count as columns.
        var asciiLength = utf8[from..to].IndexOfAnyExceptInRange((byte)' ', (byte)'~') is >= 0 and var found ? found : to - from;
        column += asciiLength;
        for (var at = from + asciiLength; at < to; at++)
        {
            var unit = utf8[at];
            if (unit is (byte)'\n' or (byte)'\r') (line, column) = (unit == '\n' && at > 0 && utf8[at - 1] == '\r' ? line : line + 1, 1);
            else if ((unit & 0xC0) != 0x80) column++;
        }
    }
}
