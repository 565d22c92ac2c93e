using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Client.Values;

/// <summary>Writes a <see cref="StringBuilder"/> as its text. By default, only its length and capacity are written.</summary>
internal sealed class StringBuilderConverter : JsonConverter<StringBuilder>
{
    // Jobs that are already stored can have the default form, an object, and must stay readable.
    public override StringBuilder Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new(reader.TokenType == JsonTokenType.StartObject && reader.TrySkip() ? "" : reader.GetString());

    public override void Write(Utf8JsonWriter writer, StringBuilder value, JsonSerializerOptions options)
    {
        var text = value.ToString();
        if (options.Converters.OfType<SurrogateCheck>().Any()) SurrogateCheck.Validate(text);
        writer.WriteStringValue(text);
    }
}
