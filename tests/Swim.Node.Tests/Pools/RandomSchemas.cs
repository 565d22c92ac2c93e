using System.Text.Json.Nodes;

namespace Swim.Node.Tests.Pools;

/// <summary>Draws schemas and values from so few names and numbers that they often meet. No schema refers to itself.</summary>
internal sealed class RandomSchemas(int seed, bool isDraft7)
{
    private static readonly string[] Names = ["a", "b", "c/d", "ü"];
    private static readonly string[] Types = ["object", "array", "string", "number", "integer", "boolean", "null"];
    private static readonly string[] Numbers = ["-1", "-0.0", "0", "0.1", "1", "1.0", "1.5", "2", "1e1", "10", "9007199254740993"];
    private static readonly string[] Texts = ["", "a", "ab", "abc", "A1", "1", "a b", "a\n", "ü", "e\u0301", "😀"];
    private static readonly string[] Patterns = ["^a", "b$", "^[a-c]*$", @"\d", @"^\w+$", @"\s", "^.$", "^(a|ab)$", @"^\p{L}+$"];

    private readonly Random _random = new(seed);

    private string Definitions => isDraft7 ? "definitions" : "$defs";

    public JsonObject Schema()
    {
        var schema = Keywords(3, mayRefer: true);
        schema["$schema"] = isDraft7 ? "http://json-schema.org/draft-07/schema#" : "https://json-schema.org/draft/2020-12/schema";
        schema[Definitions] = new JsonObject { ["a"] = Part(2, mayRefer: false), ["c/d"] = Part(1, mayRefer: false) };
        return schema;
    }

    public JsonNode? Value(int depth = 2) => _random.Next(depth > 0 ? 10 : 6) switch
    {
        0 => null,
        1 => _random.Next(2) == 0,
        2 or 3 => Number(),
        4 or 5 => One(Texts),
        6 or 7 => List(_random.Next(4), () => Value(depth - 1)),
        _ => Members(Names, () => Value(depth - 1)),
    };

    private JsonNode Part(int depth, bool mayRefer) =>
        depth == 0 || _random.Next(8) == 0 ? JsonValue.Create(_random.Next(3) > 0) : Keywords(depth, mayRefer);

    private JsonObject Keywords(int depth, bool mayRefer)
    {
        var schema = new JsonObject();
        for (var count = _random.Next(1, 5); count > 0; count--)
        {
            var (keyword, value) = _random.Next(2) == 0 ? Assertion() : Applicator(() => Part(depth - 1, mayRefer));
            schema[keyword] = value;
        }

        if (mayRefer && _random.Next(8) == 0) schema["$ref"] = $"#/{Definitions}/{One("a", "c~1d")}";
        return schema;
    }

    private (string, JsonNode?) Assertion() => _random.Next(10) switch
    {
        0 => ("type", One(Types)),
        1 => ("type", new JsonArray([.. Some(Types).DefaultIfEmpty("null")])),
        2 => ("const", Value(1)),
        3 => ("enum", List(_random.Next(1, 6), () => Value(1))),
        4 => (One("minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum"), Number()),
        5 => (One("min", "max") + One("Length", "Items", "Properties"), _random.Next(4)),
        6 => ("pattern", One(Patterns)),
        7 => ("required", new JsonArray([.. Some(Names)])),
        8 => ("multipleOf", JsonNode.Parse(One("2", "0.5"))),
        _ => ("uniqueItems", true),
    };

    private (string, JsonNode?) Applicator(Func<JsonNode> part) => _random.Next(7) switch
    {
        0 => ("properties", Members(Names, part)),
        1 => ("patternProperties", Members(["^a", "d$"], part)),
        2 => (One("additionalProperties", "propertyNames"), part()),
        3 => (isDraft7 ? One("items", "additionalItems") : "items", part()),
        4 => (isDraft7 ? "items" : "prefixItems", List(_random.Next(1, 3), part)),
        5 => (One("allOf", "anyOf", "oneOf"), List(_random.Next(1, 4), part)),
        _ => (One("not", "if", "then", "else", "contains"), part()),
    };

    private JsonNode Number() => JsonNode.Parse(One(Numbers))!;

    private string One(params string[] choices) => choices[_random.Next(choices.Length)];

    private IEnumerable<string> Some(string[] choices) => choices.Where(_ => _random.Next(2) == 0);

    private JsonObject Members(string[] names, Func<JsonNode?> draw) => new(Some(names).Select(name => KeyValuePair.Create(name, draw())));

    private static JsonArray List(int count, Func<JsonNode?> draw) => [.. Enumerable.Range(0, count).Select(_ => draw())];
}
