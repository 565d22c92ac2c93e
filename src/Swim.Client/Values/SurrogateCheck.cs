using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Rejects half of a surrogate pair, which UTF-8 can't encode, and which the serializer would replace with U+FFFD. This class converts
/// single characters, and <see cref="LongStringConverter"/> calls it for strings.
/// </summary>
internal sealed class SurrogateCheck : JsonConverter<char>
{
    private static JsonConverter<char> BuiltIn => JsonMetadataServices.CharConverter;

    public static bool IsValid(ReadOnlySpan<char> text)
    {
        while (text.IndexOfAnyInRange('\uD800', '\uDFFF') is >= 0 and var index)
        {
            if (index + 1 == text.Length || !char.IsSurrogatePair(text[index], text[index + 1])) return false;
            text = text[(index + 2)..];
        }

        return true;
    }

    public static void Validate(ReadOnlySpan<char> text)
    {
        if (IsValid(text)) return;
        LostDataDetector.Reject(
            "Half of a surrogate pair would be replaced with U+FFFD. Cut strings between characters, and pass binary data as bytes.");
    }

    public override char Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        BuiltIn.Read(ref reader, typeToConvert, options);

    public override void Write(Utf8JsonWriter writer, char value, JsonSerializerOptions options)
    {
        Validate([value]);
        BuiltIn.Write(writer, value, options);
    }

    public override void WriteAsPropertyName(Utf8JsonWriter writer, char value, JsonSerializerOptions options)
    {
        Validate([value]);
        BuiltIn.WriteAsPropertyName(writer, value, options);
    }
}
