using System.Buffers;
using System.ComponentModel;
using System.Text;
using System.Text.Unicode;

namespace Swim.Core.Workflows.Documents;

/// <summary>
/// Decodes the bytes of a document file, and maps byte offsets to lines and columns. UTF-8, UTF-16 and UTF-32 are detected by their byte
/// order mark. Without one, the positions of the zero bytes decide (YAML 1.2.2, section 5.2), because JSON and YAML start with an ASCII
/// character.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class TextDecoding
{
    private static readonly SearchValues<byte> WordEnds = SearchValues.Create(" \t\r\n\"',;:"u8);

    /// <summary>
    /// Returns the text without its byte order mark. On an error, returns null and sets <paramref name="fault"/> to a message that should
    /// follow the file's name.
    /// </summary>
    public static string? Decode(ReadOnlySpan<byte> bytes, out string fault)
    {
        fault = "";
        if (EncodingOf(bytes) is not { } encoding)
        {
            if (bytes.StartsWith("\uFEFF"u8)) bytes = bytes[3..];
            if (Utf8.IsValid(bytes)) return Encoding.UTF8.GetString(bytes);
            fault = DescribeInvalid(bytes);
            return null;
        }

        try
        {
            return encoding.GetString(bytes).TrimStart('\uFEFF');
        }
        catch (DecoderFallbackException)
        {
            fault = $"looks like {encoding.WebName.ToUpperInvariant()} but contains invalid characters: save it as UTF-8";
            return null;
        }
    }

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
    internal static void AdvanceLocation(ReadOnlySpan<byte> utf8, int from, int to, ref int line, ref int column)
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

    private static Encoding? EncodingOf(ReadOnlySpan<byte> bytes) => bytes switch
    {
        [0xFF, 0xFE, 0, 0, ..] or [not 0, 0, 0, 0, ..] =>
            new UTF32Encoding(bigEndian: false, byteOrderMark: false, throwOnInvalidCharacters: true),
        [0, 0, 0xFE, 0xFF, ..] or [0, 0, 0, not 0, ..] =>
            new UTF32Encoding(bigEndian: true, byteOrderMark: false, throwOnInvalidCharacters: true),
        [0xFF, 0xFE, ..] or [not 0, 0, ..] => new UnicodeEncoding(bigEndian: false, byteOrderMark: false, throwOnInvalidBytes: true),
        [0xFE, 0xFF, ..] or [0, not 0, ..] => new UnicodeEncoding(bigEndian: true, byteOrderMark: false, throwOnInvalidBytes: true),
        _ => null,
    };

    // A file doesn't record its code page. Isolated invalid bytes among Latin letters are almost always Windows-1252, and the message
    // quotes the word so that the user can confirm that. For whole words in another script, no encoding is guessed.
    private static string DescribeInvalid(ReadOnlySpan<byte> bytes)
    {
        var at = FirstInvalid(bytes);
        var line = PlaceOf(bytes, at).Line;
        if (IsMostlyUtf8(bytes))
            return $"is UTF-8 except for a character at byte {at} (line {line}): type that character again, and save as UTF-8";
        var word = WordAround(bytes, at);
        return word.Length <= 2 * word.Count(char.IsAscii)
            ? $"is not UTF-8 at byte {at} but probably Windows-1252 (\"ANSI\"), where line {line} has '{DocumentPath.Shorten(word)}': save it as UTF-8"
            : $"is not UTF-8 at byte {at} (line {line}); it has an older encoding: save it as UTF-8";
    }

    private static bool IsMostlyUtf8(ReadOnlySpan<byte> bytes)
    {
        var (validCount, invalidCount) = (0, 0);
        while (!bytes.IsEmpty)
        {
            var isValid = Rune.DecodeFromUtf8(bytes, out _, out var used) == OperationStatus.Done;
            if (!isValid) invalidCount++;
            else if (used > 1) validCount++;
            bytes = bytes[used..];
        }

        return validCount > invalidCount;
    }

    private static string WordAround(ReadOnlySpan<byte> bytes, int at)
    {
        var start = bytes[..at].LastIndexOfAny(WordEnds) + 1;
        var length = bytes[at..].IndexOfAny(WordEnds);
        return CodePagesEncodingProvider.Instance.GetEncoding(1252)!.GetString(length < 0 ? bytes[start..] : bytes[start..(at + length)]);
    }
}
