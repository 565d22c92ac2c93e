using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;

namespace Swim.Client.Values;

/// <summary>
/// Respells whole numbers such as <c>3.0</c> and <c>1e2</c> as integers. A Python <c>float</c> or a <c>decimal</c> is written that way, and
/// System.Text.Json reads an integer only without a fraction and an exponent.
/// </summary>
internal static class WholeNumbers
{
    // No integer type needs a longer exponent, and a longer one could take any amount of memory.
    private const int ExponentLengthMax = 4;

    /// <summary>Returns the JSON with its whole numbers as integers. Returns null if nothing changes, or for malformed JSON.</summary>
    public static byte[]? Respell(ReadOnlySpan<byte> json)
    {
        var (output, copied) = (new List<byte>(), 0);
        try
        {
            for (var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = int.MaxValue }); reader.Read();)
            {
                if (reader.TokenType != JsonTokenType.Number || IntegerOf(reader.ValueSpan) is not { } digits) continue;
                output.AddRange(json[copied..(int)reader.TokenStartIndex]);
                output.AddRange(Encoding.ASCII.GetBytes(digits));
                copied = (int)reader.BytesConsumed;
            }
        }
        catch (JsonException)
        {
            return null;
        }

        return copied == 0 ? null : [.. output, .. json[copied..]];
    }

    private static string? IntegerOf(ReadOnlySpan<byte> number)
    {
        if (!number.ContainsAny(".eE"u8) && !number.SequenceEqual("-0"u8)) return null;
        if (number.IndexOfAny("eE"u8) is >= 0 and var exponent && number.Length - exponent - 1 > ExponentLengthMax) return null;
        return BigInteger.TryParse(Encoding.ASCII.GetString(number), NumberStyles.Float, CultureInfo.InvariantCulture, out var whole)
            ? whole.ToString(CultureInfo.InvariantCulture)
            : null;
    }
}
