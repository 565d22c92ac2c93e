using System.Text.Json;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.Node.Configuration;

namespace Swim.Node.Http;

/// <summary>
/// Fills a protobuf request message from the parts of an HTTP request: the path, the query, headers and the body. A field can have its
/// proto name or its JSON name, and values follow the protobuf JSON mapping. An invalid value throws INVALID_ARGUMENT with the field's
/// name.
/// </summary>
internal sealed class RequestFields(IMessage message)
{
    private static readonly JsonParser Parser = new(JsonParser.Settings.Default);
    private readonly Dictionary<string, JsonNode?> _valuesByField = new(StringComparer.Ordinal);

    /// <summary>The message that is being filled.</summary>
    public IMessage Message => message;

    /// <summary>Returns true if the field already has a value.</summary>
    public bool Has(string name) => _valuesByField.ContainsKey(name);

    /// <summary>Sets a field. Setting the same value twice is allowed, but two different values are rejected.</summary>
    public void Set(string name, JsonNode? value)
    {
        if (IsRemoved(name)) return;
        var field = FieldOf(name);
        if (_valuesByField.TryGetValue(field.Name, out var previous))
        {
            // One value can have several spellings, such as "5" in the query and 5 in the body.
            if (!JsonNode.DeepEquals(previous, value) && !Parse(field, previous).Equals(Parse(field, value)))
                throw ApiErrors.Invalid($"{field.Name} is given twice, with different values.");
            return;
        }

        _valuesByField[field.Name] = value;
        if (field is { FieldType: FieldType.String, IsRepeated: false } && value?.GetValueKind() == JsonValueKind.String)
        {
            // This has the same result as the JSON parser, but avoids three more copies of a long document.
            field.Accessor.SetValue(message, value.GetValue<string>());
            return;
        }

        message.MergeFrom(Parse(field, value).ToByteArray());
    }

    private IMessage Parse(FieldDescriptor field, JsonNode? value)
    {
        try
        {
            return Parser.Parse(new JsonObject { [field.Name] = value?.DeepClone() }.ToJsonString(), message.Descriptor);
        }
        catch (InvalidProtocolBufferException)
        {
            var kind = field.IsMap ? "an object of strings" : field.IsRepeated ? $"a list, each item {KindOf(field)}" : KindOf(field);
            var actual = DocumentPath.Shorten(value?.ToJsonString() ?? "null");
            throw ApiErrors.Invalid($"{field.Name} must be {kind}, and this is {actual}: correct it.");
        }
    }

    /// <summary>Sets a field from the text of a query parameter, a path segment or a header.</summary>
    public void SetText(string name, IReadOnlyList<string?> values)
    {
        if (IsRemoved(name)) return;
        var field = FieldOf(name);
        if (field.IsMap) Set(name, MapOf(field, values));
        else if (field.IsRepeated) Set(name, new JsonArray([.. values.Select(value => ValueOf(field, value ?? ""))]));
        else if (values is [var value]) Set(name, ValueOf(field, value ?? ""));
        else throw ApiErrors.Invalid($"{field.Name} is given {values.Count} times.");
    }

    // Clients of earlier releases may still send a field that has been removed, under its proto name or its JSON name.
    private bool IsRemoved(string name) => message.Descriptor.FindFieldByName(name) is null && message.Descriptor.ToProto().ReservedName
        .Any(removed => removed == name || removed.Replace("_", "").Equals(name, StringComparison.OrdinalIgnoreCase));

    private FieldDescriptor FieldOf(string name) =>
        message.Descriptor.Fields.InDeclarationOrder().FirstOrDefault(field => field.Name == name || field.JsonName == name)
        ?? throw ApiErrors.Invalid($"There is no field '{DocumentPath.Shorten(name)}' here.{NearestName.Suggest(name, message.Descriptor.Fields.InDeclarationOrder().Select(static field => field.Name))}");

    private static JsonObject MapOf(FieldDescriptor field, IReadOnlyList<string?> entries)
    {
        var map = new JsonObject();
        foreach (var entry in entries.Distinct())
        {
            if (entry?.Split('=', 2) is not [var name, var value])
                throw ApiErrors.Invalid($"{field.Name} '{DocumentPath.Shorten(entry ?? "")}' has no value: write {field.Name}=NAME=VALUE.");
            if (!map.TryAdd(name, value))
                throw ApiErrors.Invalid($"{field.Name} has '{DocumentPath.Shorten(name)}' twice, with different values.");
        }

        return map;
    }

    private static string KindOf(FieldDescriptor field) => field.FieldType switch
    {
        FieldType.Enum => $"one of {string.Join(", ", field.EnumType.Values.Select(static value => value.Name))}",
        FieldType.Bool => "true or false",
        FieldType.String => "a string",
        FieldType.Bytes => "bytes in base64",
        FieldType.Message => "an object",
        _ => "a whole number in range",
    };

    // The protobuf JSON parser accepts numbers as strings, but not Boolean values as strings or enum names in lowercase, so those are
    // converted here.
    private static JsonNode ValueOf(FieldDescriptor field, string text) => field.FieldType switch
    {
        FieldType.Bool when text.Length == 0 => true,
        FieldType.Bool when SettingText.TryReadSwitch(text, out var isOn) => isOn,
        FieldType.Bool => throw ApiErrors.Invalid($"{field.Name} '{DocumentPath.Shorten(text)}' must be true or false."),
        FieldType.Enum => text.ToUpperInvariant(),
        FieldType.Bytes => Base64Of(text),
        _ => text,
    };

    // Accepts both Base64 alphabets. In a query, an unescaped plus sign arrives as a space, so spaces are converted back.
    private static string Base64Of(string text) => text.Replace(' ', '+').Replace('-', '+').Replace('_', '/');
}
