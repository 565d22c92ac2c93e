using System.Buffers;
using System.Text;

namespace Swim.Core.Primitives;

/// <summary>Finds the numbers in JSON text without parsing the rest. Input that isn't valid JSON is tolerated.</summary>
internal static class JsonNumberScanner
{
    private static readonly SearchValues<byte> TokenStarts = SearchValues.Create("\"-0123456789"u8);
    private static readonly SearchValues<byte> NumberCharacters = SearchValues.Create("+-.0123456789Ee"u8);

    /// <summary>Advances <paramref name="offset"/> to the next number, and returns its length. Returns 0 if there is none.</summary>
    public static int FindNext(ReadOnlySpan<byte> json, ref int offset)
    {
        while (json[offset..].IndexOfAny(TokenStarts) is >= 0 and var next)
        {
            offset += next;
            if (json[offset] != '"') return NumberLength(json[offset..]);
            offset += StringLength(json[offset..]);
        }

        return 0;
    }

    /// <summary>Returns true if the JSON contains a number for which <see cref="JsonNumber.IsExtreme"/> is true.</summary>
    public static bool HasExtreme(ReadOnlySpan<byte> json)
    {
        for (var offset = 0; FindNext(json, ref offset) is > 0 and var length; offset += length)
        {
            var text = json.Slice(offset, length);
            if (length < JsonNumber.MagnitudeMax && !text.ContainsAny((byte)'e', (byte)'E')) continue;
            if (JsonNumber.TryParse(Encoding.ASCII.GetString(text), out var number) && number.IsExtreme) return true;
        }

        return false;
    }

    /// <summary>Returns the length of the string at the start of the text, with its quotes.</summary>
    public static int StringLength(ReadOnlySpan<byte> text)
    {
        for (var offset = 1; text[offset..].IndexOfAny((byte)'"', (byte)'\\') is >= 0 and var next;)
        {
            offset += next;
            if (text[offset] == '"') return offset + 1;
            offset = Math.Min(offset + 2, text.Length);
        }

        return text.Length;
    }

    private static int NumberLength(ReadOnlySpan<byte> text) =>
        text.IndexOfAnyExcept(NumberCharacters) is >= 0 and var end ? end : text.Length;
}
