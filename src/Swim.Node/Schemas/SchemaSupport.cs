using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Swim.Core.Workflows;

namespace Swim.Node.Schemas;

/// <summary>
/// Finds the rules in a JSON Schema that <see cref="ArgumentSchema"/> can't enforce. As in the standard, <c>format</c> and unknown keywords
/// are annotations, which reject nothing.
/// </summary>
internal static class SchemaSupport
{
    private static readonly string[] Unsupported =
    [
        "if", "contains", "unevaluatedItems", "unevaluatedProperties", "dependencies", "dependentRequired", "dependentSchemas",
        "$dynamicRef", "$recursiveRef",
    ];

    /// <summary>Returns a sentence about the first such rule, or null if there is none.</summary>
    public static string? FindFault(JsonNode? root)
    {
        if (!IsSchema(root)) return "it isn't a JSON object.";
        var seen = new HashSet<JsonObject>();
        var pending = new Queue<JsonNode?>([root]);
        while (pending.TryDequeue(out var node))
        {
            if (node is not JsonObject schema || !seen.Add(schema)) continue;
            foreach (var (keyword, value) in schema)
            {
                if (Unsupported.Contains(keyword)) return $"nodes don't support the keyword '{keyword}'.";
                var parts = SubschemasOf(schema, keyword);
                if (!IsValid(keyword, value) || !parts.All(IsSchema))
                    return $"nodes don't support '{keyword}' with the value {DocumentPath.Shorten(CanonicalJson.ToText(value))}.";
                foreach (var part in parts) pending.Enqueue(part);
            }
        }

        return null;
    }

    private static bool IsSchema(JsonNode? node) =>
        node?.GetValueKind() is JsonValueKind.Object or JsonValueKind.True or JsonValueKind.False;

    private static JsonNode?[] SubschemasOf(JsonObject schema, string keyword) => (keyword, schema[keyword]) switch
    {
        ("$ref", var pointer) => [ArgumentSchema.Resolve(schema, ValueRules.TextOf(pointer) ?? "")],
        ("properties" or "patternProperties", JsonObject members) => [.. members.Select(static member => member.Value)],
        ("items" or "prefixItems" or "allOf" or "anyOf" or "oneOf", JsonArray parts) => [.. parts],
        ("items" or "additionalItems" or "additionalProperties" or "propertyNames" or "not", var part) => [part],
        _ => [],
    };

    private static bool IsValid(string keyword, JsonNode? value) => keyword switch
    {
        "type" => value is JsonArray { Count: > 0 } types ? types.All(IsType) : IsType(value),
        "enum" => value is JsonArray,
        "required" => value is JsonArray names && names.All(static name => ValueRules.TextOf(name) is not null),
        "properties" => value is JsonObject,
        "patternProperties" => value is JsonObject members && members.All(static member => IsPattern(member.Key)),
        "uniqueItems" => value?.GetValueKind() is JsonValueKind.True or JsonValueKind.False,
        "multipleOf" => ValueRules.ExactOf(value) is { Coefficient.Sign: > 0 },
        "prefixItems" or "allOf" or "anyOf" or "oneOf" => value is JsonArray { Count: > 0 },
        "minimum" or "maximum" or "exclusiveMinimum" or "exclusiveMaximum" or "minLength" or "maxLength" or "minItems" or "maxItems"
            or "minProperties" or "maxProperties" => value?.GetValueKind() == JsonValueKind.Number,
        "pattern" => ValueRules.TextOf(value) is { } pattern && IsPattern(pattern),
        _ => true,
    };

    private static bool IsType(JsonNode? name) => ValueRules.Types.Contains(ValueRules.TextOf(name) ?? "");

    private static bool IsPattern(string pattern)
    {
        try
        {
            _ = SchemaPattern.IsMatch("", pattern);
            return true;
        }
        catch (Exception exception) when (exception is RegexParseException or RegexMatchTimeoutException)
        {
            return false;
        }
    }
}
