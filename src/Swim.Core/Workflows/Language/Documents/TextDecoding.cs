using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Swim.Core.Workflows.Documents;

/// <summary>
/// Turns the bytes of a file into text. UTF-8, UTF-16 and UTF-32 are told by their byte order mark, or without one by where the zeros of the
/// first characters are (YAML 1.2.2 section 5.2), since JSON and YAML begin with an ASCII character.
/// </summary>
public static class TextDecoding
{
    private static readonly SearchValues<byte> WordEnds = SearchValues.Create(" \t\r\n\"',;:"u8);

    /// <summary>The text without its mark; null with what is wrong and what to do in <paramref name="fault"/>, to stand behind the file's name.</summary>
    public static string? Decode(ReadOnlySpan<byte> bytes, out string fault)
    {
        fault = "";
        if (EncodingOf(bytes) is not { } wide)
        {
            if (bytes.StartsWith("\uFEFF"u8)) bytes = bytes[3..];
            if (Utf8.IsValid(bytes)) return Encoding.UTF8.GetString(bytes);
            fault = DescribeInvalid(bytes);
            return null;
        }

        try
        {
            return wide.GetString(bytes).TrimStart('\uFEFF');
        }
        catch (DecoderFallbackException)
        {
            fault = $"looks like {wide.WebName.ToUpperInvariant()} but contains invalid characters: save it as UTF-8";
            return null;
        }
    }

    /// <summary>Where the first bytes stand that are no UTF-8; the length where there are none.</summary>
    public static int FirstInvalid(ReadOnlySpan<byte> utf8)
    {
        var at = 0;
        while (Rune.DecodeFromUtf8(utf8[at..], out _, out var used) == OperationStatus.Done) at += used;
        return at;
    }

    /// <summary>Line and column, from 1, of a byte. A line ends in \n, \r\n or, on an old Mac, in \r.</summary>
    public static (int Line, int Column) PlaceOf(ReadOnlySpan<byte> utf8, int offset)
    {
        var (line, column) = (1, 1);
        Count(utf8, 0, offset, ref line, ref column);
        return (line, column);
    }

    /// <summary>Moves a place on from byte <paramref name="from"/> to <paramref name="to"/>.</summary>
    internal static void Count(ReadOnlySpan<byte> utf8, int from, int to, ref int line, ref int column)
    {
        var plain = utf8[from..to].IndexOfAnyExceptInRange((byte)' ', (byte)'~') is >= 0 and var found ? found : to - from;
        column += plain;
        for (var at = from + plain; at < to; at++)
        {
            var unit = utf8[at];
            if (unit is (byte)'\n' or (byte)'\r') (line, column) = (unit == '\n' && at > 0 && utf8[at - 1] == '\r' ? line : line + 1, 1);
            else if ((unit & 0xC0) != 0x80) column++;
        }
    }

    private static Encoding? EncodingOf(ReadOnlySpan<byte> bytes) => bytes switch
    {
        [0xFF, 0xFE, 0, 0, ..] or [not 0, 0, 0, 0, ..] => new UTF32Encoding(bigEndian: false, byteOrderMark: false, throwOnInvalidCharacters: true),
        [0, 0, 0xFE, 0xFF, ..] or [0, 0, 0, not 0, ..] => new UTF32Encoding(bigEndian: true, byteOrderMark: false, throwOnInvalidCharacters: true),
        [0xFF, 0xFE, ..] or [not 0, 0, ..] => new UnicodeEncoding(bigEndian: false, byteOrderMark: false, throwOnInvalidBytes: true),
        [0xFE, 0xFF, ..] or [0, not 0, ..] => new UnicodeEncoding(bigEndian: true, byteOrderMark: false, throwOnInvalidBytes: true),
        _ => null,
    };

    // No file says which code page it was saved in. Single characters among Latin letters are Windows-1252 nearly always, and the reader
    // sees by the word whether they are; for whole words of another script nothing is guessed.
    private static string DescribeInvalid(ReadOnlySpan<byte> bytes)
    {
        var at = FirstInvalid(bytes);
        var line = PlaceOf(bytes, at).Line;
        if (IsMostlyUtf8(bytes)) return $"is UTF-8 except for a character at byte {at} (line {line}): type that character again, and save as UTF-8";
        var word = WordAround(bytes, at);
        return word.Length <= 2 * word.Count(char.IsAscii)
            ? $"is not UTF-8 at byte {at} but probably Windows-1252 (\"ANSI\"), where line {line} has '{DocumentPath.Shorten(word)}': save it as UTF-8"
            : $"is not UTF-8 at byte {at} (line {line}); it has an older encoding: save it as UTF-8";
    }

    private static bool IsMostlyUtf8(ReadOnlySpan<byte> bytes)
    {
        var (good, bad) = (0, 0);
        while (!bytes.IsEmpty)
        {
            var isGood = Rune.DecodeFromUtf8(bytes, out _, out var used) == OperationStatus.Done;
            if (!isGood) bad++;
            else if (used > 1) good++;
            bytes = bytes[used..];
        }

        return good > bad;
    }

    private static string WordAround(ReadOnlySpan<byte> bytes, int at)
    {
        var start = bytes[..at].LastIndexOfAny(WordEnds) + 1;
        var length = bytes[at..].IndexOfAny(WordEnds);
        return CodePagesEncodingProvider.Instance.GetEncoding(1252)!.GetString(length < 0 ? bytes[start..] : bytes[start..(at + length)]);
    }
}
