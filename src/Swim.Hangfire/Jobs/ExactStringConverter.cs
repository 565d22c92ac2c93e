using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Swim.Client;

namespace Swim.Hangfire.Jobs;

/// <summary>
/// Preserves a string that contains half of a surrogate pair, such as a text that was cut in the middle of an emoji. UTF-8 can't represent
/// it, so it is stored as an array whose only item is its UTF-16 in Base64.
/// </summary>
internal sealed class ExactStringConverter : JsonConverter<string>
{
    public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.StartArray) return reader.GetString();
        reader.Read();
        var text = new string(MemoryMarshal.Cast<byte, char>(reader.GetBytesFromBase64()));
        reader.Read();
        return text;
    }

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options)
    {
        if (Utf16.IsWellFormed(value))
        {
            writer.WriteStringValue(value);
            return;
        }

        writer.WriteStartArray();
        writer.WriteBase64StringValue(MemoryMarshal.AsBytes(value.AsSpan()));
        writer.WriteEndArray();
    }
}
