using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Cli.Schema;

/// <summary>
/// Building blocks for the JSON Schema (draft 7) of workflow documents. They are as lenient as the workflow reader: null counts as missing,
/// field names may be in camelCase, and keywords may use any letter case. The alternative spellings are expressed as patterns, so that
/// editors accept them without suggesting them.
/// </summary>
internal static class SchemaBuilder
{
    public const string OneLine = @"^[^\u0000-\u001f\u007f-\u009f]*$";

    /// <summary>A string that starts with <c>$</c>, which can resolve to a value of any type at run time.</summary>
    public static JsonObject Reference => Text(@"^\$");

    /// <summary>A Boolean, or the string "true" or "false".</summary>
    public static JsonObject Bool => OfType("boolean").Or(Text($@"^\s*({AnyCase("true")}|{AnyCase("false")})\s*$"));

    public static JsonObject OfType(params string[] types) => new() { ["type"] = Array(types) };

    public static JsonObject Ref(string name) => new JsonObject().Rules(new JsonObject { ["$ref"] = $"#/definitions/{name}" });

    public static JsonObject Text(string pattern) => OfType("string").With("pattern", pattern);

    /// <summary>An integer in the given range, or a string of digits.</summary>
    public static JsonObject Integer(long min, long max) =>
        OfType("integer").With("minimum", min).With("maximum", max).Or(Text(@"^\s*[0-9]+\s*$"));

    public static JsonObject List(JsonObject items) => OfType("array").With("items", items);

    /// <summary>Exactly one of the given strings, or null.</summary>
    public static JsonObject Exactly(params string[] words) => new() { ["enum"] = Array([.. words, null]) };

    public static JsonObject Keywords<T>()
        where T : struct, Enum => Keywords([.. Enum.GetValues<T>().Select(EnumName.Lower)]);

    /// <summary>One of the given strings, in any letter case.</summary>
    public static JsonObject Keywords(params string[] words) => OfType("string").With("anyOf", new JsonArray(
        new JsonObject { ["enum"] = Array(words) }, new JsonObject { ["pattern"] = $"^({string.Join('|', words.Select(AnyCase))})$" }));

    public static string AnyCase(string word) =>
        string.Concat(word.Select(static letter => letter == '_' ? "[-_ ]?" : $"[{letter}{char.ToUpperInvariant(letter)}]"));

    /// <summary>An object that allows only these fields.</summary>
    public static JsonObject Fields(params (string Name, JsonObject Shape, string Description)[] fields)
    {
        var (properties, camelCaseAliases) = (new JsonObject(), new JsonObject());
        foreach (var (name, schema, description) in fields)
        {
            schema["type"]?.AsArray().Add((JsonNode)"null");
            if (ToCamelCase(name) != name) camelCaseAliases[$"^{ToCamelCase(name)}$"] = schema.DeepClone();
            schema.Insert(0, "description", description);
            properties[name] = schema;
        }

        var result = OfType("object").With("properties", properties).With("additionalProperties", false);
        return camelCaseAliases.Count == 0 ? result : result.With("patternProperties", camelCaseAliases);
    }

    /// <summary>Requires an object to have none of these fields, other than with a null value.</summary>
    public static JsonObject HasNone(params string[] names) => new()
    {
        ["patternProperties"] = new JsonObject { [$"^({string.Join('|', names.Union(names.Select(ToCamelCase)))})$"] = OfType("null") },
    };

    /// <summary>Requires an object to have at least one of these fields. Values that aren't objects pass.</summary>
    public static JsonObject Has(params string[] names) =>
        AnyOf([.. names.Union(names.Select(ToCamelCase)).Select(static name => Has(name, Not(OfType("null"))))]);

    public static JsonObject Has(string name, JsonObject schema) => Member(name, schema).With("required", Array([name]));

    public static JsonObject Member(string name, JsonObject schema) => new() { ["properties"] = new JsonObject { [name] = schema } };

    public static JsonObject AtMostOne(params string[] names) => AnyOf([.. names.Select(name => HasNone([.. names.Except([name])]))]);

    public static JsonObject AnyOf(params JsonObject[] schemas) =>
        schemas is [var only] ? only : new() { ["anyOf"] = new JsonArray(schemas) };

    public static JsonObject Not(JsonObject schema) => new() { ["not"] = schema };

    public static JsonObject If(JsonObject condition, JsonObject then) => new() { ["if"] = condition, ["then"] = then };

    /// <summary>Adds constraints that must all hold.</summary>
    public static JsonObject Rules(this JsonObject schema, params JsonObject[] rules) => schema.With("allOf", new JsonArray(rules));

    public static JsonObject Length(this JsonObject schema, int max) => schema.With("minLength", 1).With("maxLength", max);

    public static JsonObject With(this JsonObject schema, string keyword, JsonNode value)
    {
        schema.Add(keyword, value);
        return schema;
    }

    /// <summary>
    /// Merges a schema for other types into this schema. That works because each JSON Schema keyword applies only to its own type, and
    /// editors give better messages for it than for <c>anyOf</c>. If both schemas have a pattern, a string may match either.
    /// </summary>
    public static JsonObject Or(this JsonObject schema, JsonObject other)
    {
        schema["type"] = Array(schema["type"]!.AsArray().GetValues<string>().Union(other["type"]!.AsArray().GetValues<string>()));
        foreach (var (keyword, value) in other.Where(static member => member.Key != "type"))
        {
            if (keyword == "pattern" && schema[keyword] is { } first) schema[keyword] = $"{first}|{value}";
            else schema.Add(keyword, value!.DeepClone());
        }

        return schema;
    }

    public static JsonArray Array(IEnumerable<string?> texts) => [.. texts.Select(static text => (JsonNode?)text)];

    private static string ToCamelCase(string name) =>
        string.Concat(name.Split('_').Select(static (word, index) => index == 0 ? word : char.ToUpperInvariant(word[0]) + word[1..]));
}
