using System.Buffers;
using System.Globalization;
using System.Text;

#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else
namespace Swim.Core.Workflows;
#endif

/// <summary>
/// Decodes the JSON or URL escapes in any text, and remembers where each character came from. An invalid escape stays unchanged.
/// Swim.Client compiles this file too.
/// </summary>
internal sealed class DecodedText(string text, int[]? offsets = null)
{
    public string Text => text;

    /// <summary>Returns the position in the original text of a character, or of the end.</summary>
    public int OffsetOf(int index) => offsets?[index] ?? index;

    /// <summary>Decodes backslash escapes. Returns this instance if there are none.</summary>
    public DecodedText DecodeJson() => Decode('\\');

    /// <summary>Decodes percent escapes. Returns this instance if there are none.</summary>
    public DecodedText DecodeUrl() => Decode('%');

    // Returns the length of the escape, or 0 if it is invalid.
    private static int ReadJsonEscape(ReadOnlySpan<char> source, StringBuilder decoded)
    {
        if (source is [_, 'u', _, _, _, _, ..] && TryParseHex(source[2..6], out var unit))
        {
            decoded.Append((char)unit);
            return 6;
        }

        var index = source.Length < 2 ? -1 : "\"\\/bfnrt".IndexOf(source[1], StringComparison.Ordinal);
        if (index < 0) return 0;
        decoded.Append("\"\\/\b\f\n\r\t"[index]);
        return 2;
    }

    // Returns the length of the escapes that encode one character in UTF-8, or 0 if they are invalid.
    private static int ReadUrlEscape(ReadOnlySpan<char> source, StringBuilder decoded)
    {
        Span<byte> bytes = stackalloc byte[4];
        var count = 0;
        for (; count < bytes.Length && source is ['%', _, _, ..] && TryParseHex(source[1..3], out var value); source = source[3..])
            bytes[count++] = (byte)value;
        if (Rune.DecodeFromUtf8(bytes[..count], out var rune, out var used) != OperationStatus.Done) return 0;
        Span<char> units = stackalloc char[2];
        decoded.Append(units[..rune.EncodeToUtf16(units)]);
        return 3 * used;
    }

    private static bool TryParseHex(ReadOnlySpan<char> digits, out int value) =>
        int.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value);

    private DecodedText Decode(char marker)
    {
        if (!text.Contains(marker, StringComparison.Ordinal)) return this;
        var (decoded, starts) = (new StringBuilder(text.Length), new int[text.Length + 1]);
        for (var index = 0; index < text.Length;)
        {
            // An escape can yield both halves of a surrogate pair.
            starts[decoded.Length] = starts[decoded.Length + 1] = OffsetOf(index);
            var rest = text.AsSpan(index);
            var length = rest[0] != marker ? 0 : marker == '%' ? ReadUrlEscape(rest, decoded) : ReadJsonEscape(rest, decoded);
            if (length == 0) decoded.Append(rest[0]);
            index += Math.Max(1, length);
        }

        starts[decoded.Length] = OffsetOf(text.Length);
        return decoded.Length == text.Length ? this : new(decoded.ToString(), starts);
    }
}
