using System.Text.Json;

namespace Swim.Client.Values;

/// <summary>Nodes refuse numbers at the ends of the range of a double, such as <see cref="double.MaxValue"/>. As text they pass.</summary>
internal static class NumberRange
{
    /// <summary>A node takes numbers below 10 to the power of this, with no digit finer than its negative.</summary>
    public const int MagnitudeMax = 308;

    /// <summary>The same JSON, with such numbers in quotes.</summary>
    public static byte[] QuoteExtremes(byte[] json)
    {
        var text = json.AsSpan();
        if (text.IndexOf("E+308"u8) < 0 && text.IndexOf("E-29"u8) < 0 && text.IndexOf("E-3"u8) < 0) return json;
        var quoted = new List<byte>(json.Length);
        var done = 0;
        for (var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = int.MaxValue }); reader.Read();)
        {
            if (reader.TokenType != JsonTokenType.Number || !IsExtreme(reader.ValueSpan)) continue;
            var start = (int)reader.TokenStartIndex;
            quoted.AddRange([.. text[done..start], (byte)'"', .. reader.ValueSpan, (byte)'"']);
            done = start + reader.ValueSpan.Length;
        }

        return [.. quoted, .. text[done..]];
    }

    // A double is written with one digit before its point.
    private static bool IsExtreme(ReadOnlySpan<byte> number)
    {
        var (point, mark) = (number.IndexOf((byte)'.'), number.IndexOf((byte)'E'));
        if (mark < 0 || !int.TryParse(number[(mark + 1)..], out var exponent)) return false;
        return exponent >= MagnitudeMax || exponent - (point < 0 ? 0 : mark - point - 1) < -MagnitudeMax;
    }
}
