using System.Text.Json;

namespace Swim.Client.Values;

/// <summary>
/// Works around the range of numbers that nodes accept. They reject numbers near the limits of a double, such as
/// <see cref="double.MaxValue"/>, so those are sent as strings.
/// </summary>
internal static class NumberRange
{
    /// <summary>A node accepts numbers below 10 to this power, with no digit beyond this many decimal places.</summary>
    public const int MagnitudeMax = 308;

    /// <summary>Returns the JSON with each out-of-range number in quotes.</summary>
    public static byte[] QuoteExtremes(byte[] json)
    {
        var text = json.AsSpan();
        if (text.IndexOf("E+308"u8) < 0 && text.IndexOf("E-29"u8) < 0 && text.IndexOf("E-3"u8) < 0) return json;
        var quoted = new List<byte>(json.Length);
        var copied = 0;
        for (var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = int.MaxValue }); reader.Read();)
        {
            if (reader.TokenType != JsonTokenType.Number || !IsExtreme(reader.ValueSpan)) continue;
            var start = (int)reader.TokenStartIndex;
            quoted.AddRange([.. text[copied..start], (byte)'"', .. reader.ValueSpan, (byte)'"']);
            copied = start + reader.ValueSpan.Length;
        }

        return [.. quoted, .. text[copied..]];
    }

    // This relies on the serializer's scientific notation, which has one digit before the decimal point.
    private static bool IsExtreme(ReadOnlySpan<byte> number)
    {
        var (point, exponentAt) = (number.IndexOf((byte)'.'), number.IndexOf((byte)'E'));
        if (exponentAt < 0 || !int.TryParse(number[(exponentAt + 1)..], out var exponent)) return false;
        return exponent >= MagnitudeMax || exponent - (point < 0 ? 0 : exponentAt - point - 1) < -MagnitudeMax;
    }
}
