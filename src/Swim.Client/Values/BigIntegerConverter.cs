using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Client.Values;

/// <summary>
/// Serializes a <see cref="BigInteger"/> as its digits. By default, it would be written as properties such as its sign, and read back as
/// zero. A number that is too large for a node is written as a string.
/// </summary>
internal sealed class BigIntegerConverter : JsonConverter<BigInteger>
{
    // A node accepts every integer below 10 to this power.
    private const int MagnitudeMax = 308;

    public override BigInteger Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Parse(reader.TokenType == JsonTokenType.String ? reader.GetString() : JsonElement.ParseValue(ref reader).GetRawText());

    public override BigInteger ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Parse(reader.GetString());

    public override void Write(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options)
    {
        var digits = value.ToString(CultureInfo.InvariantCulture);
        if (digits.Length < MagnitudeMax) writer.WriteRawValue(digits);
        else writer.WriteStringValue(digits);
    }

    public override void WriteAsPropertyName(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options) =>
        writer.WritePropertyName(value.ToString(CultureInfo.InvariantCulture));

    private static BigInteger Parse(string? digits) =>
        BigInteger.TryParse(digits, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value)
            ? value
            : throw new JsonException();
}
