using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Swim.Core.Workflows;

namespace Swim.Node.Schemas;

/// <summary>
/// Validates a value against the JSON Schema keywords that contain no subschemas, such as <c>type</c>, <c>enum</c>, <c>minimum</c> and
/// <c>pattern</c>. A malformed keyword is ignored.
/// </summary>
internal static class ValueRules
{
    private const int NamedMax = 12;
    private static readonly TimeSpan MatchTimeout = TimeSpan.FromMilliseconds(100);
    private static readonly string[] Types = ["object", "array", "string", "number", "integer", "boolean", "null"];

    /// <summary>Returns the error message without its subject, which is the value's name, or null if the value is valid.</summary>
    public static Wording? FindViolation(SchemaValue value, JsonObject schema)
    {
        var error = CheckType(value, schema);
        if (error is null && value is { IsLiteral: true, Node: null or JsonValue } && CheckEnum(value.Node, schema) is { } choice)
            return choice;
        error ??= value switch
        {
            { Node: JsonArray items } => CheckSize(items.Count, items.Count, schema, "Items", "elements"),
            { Node: JsonObject members } => CheckSize(members.Count, members.Count, schema, "Properties", "members"),
            { IsLiteral: true } => CheckRange(NumberOf(value.Node), schema) ?? CheckString(value, schema),
            _ => null,
        };
        return error is null ? null : new Wording(error);
    }

    public static string? TextOf(JsonNode? node) => node?.GetValueKind() == JsonValueKind.String ? node.GetValue<string>() : null;

    public static string ListOf(IEnumerable<string> names) =>
        string.Join(", ", names.Take(NamedMax + 1).Select(static (name, index) => index < NamedMax ? DocumentPath.Shorten(name) : "..."));

    private static double? NumberOf(JsonNode? node) =>
        node?.GetValueKind() == JsonValueKind.Number ? double.Parse(node.ToJsonString(), CultureInfo.InvariantCulture) : null;

    private static string? CheckType(SchemaValue value, JsonObject schema)
    {
        List<string> types = schema["type"] is JsonArray several ? [.. several.Select(static type => $"{type}")] : [$"{schema["type"]}"];
        if (types.Count == 0 || types.Except(Types).Any() || types.Contains(value.Type)) return null;
        if (types.Contains("integer") && NumberOf(value.Node) % 1 == 0) return null;
        // 'nullable' is an OpenAPI keyword, and many servers are generated from OpenAPI documents.
        if (value.Node is null && schema["nullable"]?.GetValueKind() == JsonValueKind.True) return null;
        var advice = types.Contains("string") && value.Type is "number" or "boolean" ? ": put it in quotes" : "";
        return $"must be {string.Join(" or ", types.Select(DescribeType))}, and this is {DescribeType(value.Type)}{advice}.";
    }

    private static string DescribeType(string type) => type switch
    {
        "object" => "an object",
        "array" => "a list",
        "integer" => "a whole number",
        "null" => type,
        _ => $"a {type}",
    };

    private static Wording? CheckEnum(JsonNode? value, JsonObject schema)
    {
        var choices = schema.TryGetPropertyValue("const", out var only) ? [only] : (schema["enum"] as JsonArray)?.ToList();
        if (choices is null || choices.Exists(choice => JsonNode.DeepEquals(choice, value))) return null;
        var suggestion = TextOf(value) is { } text ? Wording.Near(text, choices.Select(TextOf).OfType<string>()) : "";
        return $"must be {(choices.Count > 1 ? "one of " : "")}{ListOf(choices.Select(CanonicalJson.ToText))}." + suggestion;
    }

    // Rounding to double can make two large numbers equal, but can't reverse their order. Exclusive bounds are therefore checked only for
    // small numbers.
    private static string? CheckRange(double? number, JsonObject schema)
    {
        var isExact = Math.Abs(number ?? 0) < 1e15;
        if (number < NumberOf(schema["minimum"])) return $"must be at least {schema["minimum"]}.";
        if (number > NumberOf(schema["maximum"])) return $"must be at most {schema["maximum"]}.";
        if (isExact && number <= NumberOf(schema["exclusiveMinimum"])) return $"must be more than {schema["exclusiveMinimum"]}.";
        return isExact && number >= NumberOf(schema["exclusiveMaximum"]) ? $"must be less than {schema["exclusiveMaximum"]}." : null;
    }

    // `minSize` and `maxSize` are the smallest and the largest way to measure the value. The limits come from the schema.
    private static string? CheckSize(int minSize, int maxSize, JsonObject schema, string keyword, string units)
    {
        var (min, max) = (schema["min" + keyword], schema["max" + keyword]);
        if (maxSize < NumberOf(min)) return $"has too few {units}: give at least {min}.";
        return minSize > NumberOf(max) ? $"has too many {units}: give at most {max}." : null;
    }

    private static string? CheckString(SchemaValue value, JsonObject schema)
    {
        if (TextOf(value.Node) is not { } text) return null;
        if (TextOf(schema["pattern"]) is { } pattern && !MayMatch(text, pattern)) return $"must match {DocumentPath.Shorten(pattern)}.";
        // The standard counts code points, but some validators count a letter with its accents as one character. A string is rejected only
        // if both counts fail.
        return CheckSize(new StringInfo(text).LengthInTextElements, text.EnumerateRunes().Count(), schema, "Length", "characters");
    }

    // Regex dialects disagree on non-ASCII text and on nested character classes, so those cases are assumed to match.
    private static bool MayMatch(string text, string pattern)
    {
        if (text.AsSpan().ContainsAnyExceptInRange(' ', '~') || pattern.Contains("[:", StringComparison.Ordinal)) return true;
        try
        {
            return Regex.IsMatch(text, pattern, RegexOptions.ECMAScript, MatchTimeout);
        }
        catch (Exception exception) when (exception is RegexParseException or RegexMatchTimeoutException)
        {
            return true;
        }
    }
}
