using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Converts strings like the built-in converter, but without renting large arrays, which the shared pool would keep for every thread. The
/// built-in converter rents 15 bytes or more for each character of a string that needs escaping.
/// </summary>
internal sealed class LongStringConverter : JsonConverter<string>
{
    private const int SegmentLength = 2_048;

    private static JsonConverter<string> BuiltIn => JsonMetadataServices.StringConverter!;

    public bool ChecksSurrogates { get; init; }

    /// <summary>
    /// Removes the number handling that an application's modifier may have set on every contract. It has no effect on a string, and the
    /// serializer rejects it for a custom converter.
    /// </summary>
    public static void ClearNumberHandling(JsonTypeInfo contract)
    {
        if (contract.Converter is LongStringConverter or SurrogateCheck or JsonNodeCheck) contract.NumberHandling = null;
    }

    public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader is not { TokenType: JsonTokenType.String, ValueIsEscaped: true, ValueSpan.Length: > SegmentLength })
            return reader.GetString();
        var unescaped = new byte[reader.ValueSpan.Length];
        return Encoding.UTF8.GetString(unescaped, 0, reader.CopyString(unescaped));
    }

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options)
    {
        if (ChecksSurrogates) SurrogateCheck.Validate(value);
        if (value is not { Length: > SegmentLength })
        {
            writer.WriteStringValue(value);
            return;
        }

        var rest = value.AsSpan();
        for (; rest.Length > SegmentLength; rest = rest[SegmentLength..])
            writer.WriteStringValueSegment(rest[..SegmentLength], isFinalSegment: false);
        writer.WriteStringValueSegment(rest, isFinalSegment: true);
    }

    public override string ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        BuiltIn.ReadAsPropertyName(ref reader, typeToConvert, options);

    public override void WriteAsPropertyName(Utf8JsonWriter writer, string value, JsonSerializerOptions options)
    {
        if (ChecksSurrogates) SurrogateCheck.Validate(value);
        BuiltIn.WriteAsPropertyName(writer, value, options);
    }
}
