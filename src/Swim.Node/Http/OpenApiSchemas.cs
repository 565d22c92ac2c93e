using System.Text.Json.Nodes;
using Google.Protobuf.Reflection;

namespace Swim.Node.Http;

/// <summary>
/// Generates the JSON schemas (draft 2020-12, as in OpenAPI 3.1) of the API's messages under the protobuf JSON mapping. It collects each
/// named schema for the <c>components</c> section, and returns a reference to it.
/// </summary>
internal sealed class OpenApiSchemas
{
    private readonly SortedDictionary<string, JsonObject> _schemas = new(StringComparer.Ordinal);
    private readonly ProtoComments _comments = new();

    /// <summary>Returns all collected schemas, by name.</summary>
    public JsonObject ToJson() => new(_schemas.Select(static schema => KeyValuePair.Create(schema.Key, (JsonNode?)schema.Value)));

    /// <summary>Adds a named schema, and returns a reference to it.</summary>
    public JsonObject Add(string name, JsonObject schema)
    {
        if (!_schemas.TryAdd(name, schema) && !JsonNode.DeepEquals(_schemas[name], schema))
            throw new InvalidOperationException($"Two schemas are called {name}.");
        return Reference(name);
    }

    /// <summary>
    /// Describes a message as a node writes it. Every field that can't be absent is required. Unknown fields are allowed, because later
    /// versions may add some.
    /// </summary>
    public JsonObject Response(MessageDescriptor message)
    {
        if (_schemas.ContainsKey(message.Name)) return Reference(message.Name);
        var schema = _schemas[message.Name] = WithDescription(new JsonObject { ["type"] = "object" }, message);
        schema["properties"] = PropertiesOf(message);
        schema["required"] =
            new JsonArray(
                [.. message.Fields.InDeclarationOrder().Where(static field => !field.HasPresence)
                    .Select(static field => (JsonNode)field.Name)]);
        return Reference(message.Name);
    }

    /// <summary>
    /// Describes a message as a client sends it. Every field except <paramref name="required"/> is optional, and unknown fields aren't
    /// allowed.
    /// </summary>
    public JsonObject Request(MessageDescriptor message, string? required = null)
    {
        var schema = WithDescription(new JsonObject { ["type"] = "object" }, message);
        schema["properties"] = PropertiesOf(message);
        if (message.FindFieldByName(JobBody.ArgumentsField) is not null)
        {
            schema["properties"]![JobBody.ArgumentsProperty] =
                new JsonObject { ["type"] = "object", ["description"] = $"The handler's arguments, instead of {JobBody.ArgumentsField}." };
        }

        if (required is not null) schema["required"] = new JsonArray(required);
        schema["additionalProperties"] = false;
        return Add(message.Name, schema);
    }

    /// <summary>Returns the schema of a field's value, without a description.</summary>
    public JsonObject Of(FieldDescriptor field)
    {
        if (field.IsMap)
            return new JsonObject { ["type"] = "object", ["additionalProperties"] = OfSingleValue(field.MessageType.FindFieldByNumber(2)) };
        return field.IsRepeated ? new JsonObject { ["type"] = "array", ["items"] = OfSingleValue(field) } : OfSingleValue(field);
    }

    /// <summary>Returns a field's comment from the proto files.</summary>
    public string? DescriptionOf(FieldDescriptor field) => _comments.Of(field);

    private static JsonObject Reference(string name) => new() { ["$ref"] = "#/components/schemas/" + name };

    private JsonObject PropertiesOf(MessageDescriptor message) =>
        new(message.Fields.InDeclarationOrder()
            .Select(field => KeyValuePair.Create(field.Name, (JsonNode?)WithDescription(Of(field), field))));

    private JsonObject OfSingleValue(FieldDescriptor field) => field.FieldType switch
    {
        FieldType.Message => Response(field.MessageType),
        FieldType.Enum => OfEnum(field.EnumType),
        FieldType.Bool => new JsonObject { ["type"] = "boolean" },
        FieldType.Bytes => new JsonObject { ["type"] = "string", ["contentEncoding"] = "base64" },
        FieldType.Double => new JsonObject { ["type"] = "number", ["format"] = "double" },
        FieldType.Int32 => new JsonObject { ["type"] = "integer", ["format"] = "int32" },
        FieldType.Int64 => new JsonObject { ["type"] = "string", ["format"] = "int64", ["pattern"] = "^-?[0-9]+$" },
        FieldType.UInt64 => new JsonObject { ["type"] = "string", ["format"] = "uint64", ["pattern"] = "^[0-9]+$" },
        FieldType.String => new JsonObject { ["type"] = "string" },
        _ => throw new NotSupportedException($"No schema is known for {field.FieldType} of {field.FullName}."),
    };

    private JsonObject OfEnum(EnumDescriptor type)
    {
        if (_schemas.ContainsKey(type.Name)) return Reference(type.Name);
        var meanings = type.Values.Select(value => _comments.Of(value) is { } text ? $"{value.Name}: {text}" : null).OfType<string>();
        var schema =
            new JsonObject { ["type"] = "string", ["enum"] = new JsonArray([.. type.Values.Select(static value => (JsonNode)value.Name)]) };
        if (string.Join(' ', meanings) is { Length: > 0 } text) schema["description"] = text;
        return Add(type.Name, schema);
    }

    private JsonObject WithDescription(JsonObject schema, DescriptorBase declaration)
    {
        if (_comments.Of(declaration) is { } text) schema["description"] = text;
        return schema;
    }
}
