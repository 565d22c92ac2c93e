using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Swim.Client.Values;

/// <summary>
/// Applies <see cref="SurrogateCheck"/> to the strings and property names in a <see cref="JsonNode"/>, which bypass all converters.
/// </summary>
internal sealed class JsonNodeCheck : JsonConverter<JsonNode>
{
    public override bool CanConvert(Type typeToConvert) => typeToConvert.IsAssignableTo(typeof(JsonNode));

    public override JsonNode Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException("Values are read with other options.");

    public override void Write(Utf8JsonWriter writer, JsonNode value, JsonSerializerOptions options)
    {
        try
        {
            value.WriteTo(writer, options);
        }
        catch (LostDataException lost)
        {
            // An object that a node wraps is serialized separately, so its path lacks the member that holds the node.
            throw new LostDataException(lost.Message);
        }

        // This comes second, because writing rejects a tree that is too deep for the recursion.
        Validate(value);
    }

    private static void Validate(JsonNode? node)
    {
        switch (node)
        {
            case JsonObject members:
                foreach (var (name, member) in members)
                {
                    SurrogateCheck.Validate(name);
                    Validate(member);
                }

                break;
            case JsonArray items:
                foreach (var item in items) Validate(item);
                break;
            // Writing has already validated a parsed value, and an object that the node wraps.
            case JsonValue value when !value.TryGetValue<JsonElement>(out _):
                if (value.TryGetValue<string>(out var text)) SurrogateCheck.Validate(text);
                else if (value.TryGetValue<char>(out var character)) SurrogateCheck.Validate([character]);
                break;
        }
    }
}
