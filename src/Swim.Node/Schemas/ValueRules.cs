using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Swim.Core.Primitives;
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

    public static string[] Types { get; } = ["object", "array", "string", "number", "integer", "boolean", "null"];

    /// <summary>Returns the error message without its subject, which is the value's name, or null if the value is valid.</summary>
    public static Wording? FindViolation(SchemaValue value, JsonObject schema)
    {
        var error = CheckType(value, schema);
        if (error is null && (value.IsLiteral || value.IsResolved) && CheckChoices(value.Node, schema) is { } choice) return choice;
        error ??= value switch
        {
            { Node: JsonArray items } => CheckSize(items.Count, items.Count, schema, "Items", "elements"),
            { Node: JsonObject members } => CheckSize(members.Count, members.Count, schema, "Properties", "members"),
            { IsLiteral: true } => CheckRange(value.Node, schema) ?? CheckString(value, schema),
            _ => null,
        };
        if (value.IsResolved) error ??= CheckMultiple(value.Node, schema["multipleOf"]) ?? CheckUniqueness(value.Node, schema);
        return error is null ? null : new Wording(error);
    }

    public static JsonNumber? ExactOf(JsonNode? node) =>
        node?.GetValueKind() == JsonValueKind.Number && JsonNumber.TryParse(node.ToJsonString(), out var number) ? number : null;

    public static string? TextOf(JsonNode? node) => node?.GetValueKind() == JsonValueKind.String ? node.GetValue<string>() : null;

    public static string ListOf(IEnumerable<string> names) =>
        string.Join(", ", names.Take(NamedMax + 1).Select(static (name, index) => index < NamedMax ? DocumentPath.Shorten(name) : "..."));

    private static double? NumberOf(JsonNode? node) =>
        node?.GetValueKind() == JsonValueKind.Number ? double.Parse(node.ToJsonString(), CultureInfo.InvariantCulture) : null;

    private static decimal? DecimalOf(JsonNode? number) =>
        decimal.TryParse(number?.ToJsonString(), NumberStyles.Float, CultureInfo.InvariantCulture, out var value) ? value : null;

    // Rounding to double can make two numbers equal, but can't reverse their order. Returns null unless both are numbers.
    private static int? Compare(JsonNode? left, JsonNode? right) => (NumberOf(left), NumberOf(right)) switch
    {
        ({ } first, { } second) when first != second => first.CompareTo(second),
        (not null, not null) => Nullable.Compare(DecimalOf(left), DecimalOf(right)),
        _ => null,
    };

    private static string? CheckType(SchemaValue value, JsonObject schema)
    {
        List<string> types = schema["type"] is JsonArray several ? [.. several.Select(static type => $"{type}")] : [$"{schema["type"]}"];
        if (types.Count == 0 || types.Except(Types).Any() || types.Contains(value.Type)) return null;
        if (types.Contains("integer") && NumberOf(value.Node) % 1 == 0 && (DecimalOf(value.Node) ?? 0) % 1 == 0) return null;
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

    private static Wording? CheckChoices(JsonNode? value, JsonObject schema) =>
        CheckEnum(value, schema.TryGetPropertyValue("const", out var only) ? [only] : null)
        ?? CheckEnum(value, (schema["enum"] as JsonArray)?.ToList());

    private static Wording? CheckEnum(JsonNode? value, List<JsonNode?>? choices)
    {
        if (choices is null || choices.Exists(choice => JsonNode.DeepEquals(choice, value))) return null;
        var suggestion = TextOf(value) is { } text ? Wording.Near(text, choices.Select(TextOf).OfType<string>()) : "";
        return $"must be {(choices.Count > 1 ? "one of " : "")}{ListOf(choices.Select(CanonicalJson.ToText))}." + suggestion;
    }

    private static string? CheckRange(JsonNode? number, JsonObject schema)
    {
        if (Compare(number, schema["minimum"]) < 0) return $"must be at least {schema["minimum"]}.";
        if (Compare(number, schema["maximum"]) > 0) return $"must be at most {schema["maximum"]}.";
        if (Compare(number, schema["exclusiveMinimum"]) <= 0) return $"must be more than {schema["exclusiveMinimum"]}.";
        return Compare(number, schema["exclusiveMaximum"]) >= 0 ? $"must be less than {schema["exclusiveMaximum"]}." : null;
    }

    private static string? CheckMultiple(JsonNode? number, JsonNode? factor) =>
        ExactOf(factor) is { Coefficient.Sign: > 0 } divisor && ExactOf(number)?.IsMultipleOf(divisor) == false
            ? $"must be a multiple of {factor}."
            : null;

    private static string? CheckUniqueness(JsonNode? list, JsonObject schema) =>
        list is JsonArray items && schema["uniqueItems"]?.GetValueKind() == JsonValueKind.True
        && items.DistinctBy(CanonicalJson.ToText).Count() < items.Count
            ? "has the same element more than once."
            : null;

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
        if (TextOf(schema["pattern"]) is { } pattern
            && !(value.IsResolved ? SchemaPattern.IsMatch(text, pattern) : MayMatch(text, pattern)))
            return $"must match {DocumentPath.Shorten(pattern)}.";
        // The standard counts code points, but some validators count a letter with its accents as one character. A submission is rejected
        // only if both counts fail.
        var length = text.EnumerateRunes().Count();
        return CheckSize(value.IsResolved ? length : new StringInfo(text).LengthInTextElements, length, schema, "Length", "characters");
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
