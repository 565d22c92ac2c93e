using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Cli.Schema;

/// <summary>
/// Building blocks for the JSON Schema (draft 7) of workflow documents. They are as lenient as the workflow reader: null counts as missing,
/// field names may be in camelCase, and keywords may use any letter case. The alternative spellings are expressed as patterns, so that
/// editors accept them without suggesting them.
/// </summary>
internal static class Shapes
{
    public const string OneLine = @"^[^\u0000-\u001f\u007f-\u009f]*$";

    /// <summary>A string that starts with <c>$</c>, which can resolve to a value of any type at run time.</summary>
    public static JsonObject Reference => Text(@"^\$");

    /// <summary>A Boolean, or the string "true" or "false".</summary>
    public static JsonObject Truth => Of("boolean").Or(Text($@"^\s*({AnyCase("true")}|{AnyCase("false")})\s*$"));

    public static JsonObject Of(params string[] types) => new() { ["type"] = Array(types) };

    public static JsonObject Ref(string name) => new JsonObject().Rules(new JsonObject { ["$ref"] = $"#/definitions/{name}" });

    public static JsonObject Text(string pattern) => Of("string").With("pattern", pattern);

    /// <summary>An integer in the given range, or a string of digits.</summary>
    public static JsonObject Whole(long min, long max) =>
        Of("integer").With("minimum", min).With("maximum", max).Or(Text(@"^\s*[0-9]+\s*$"));

    public static JsonObject List(JsonObject items) => Of("array").With("items", items);

    /// <summary>Exactly one of the given strings, or null.</summary>
    public static JsonObject Exactly(params string[] words) => new() { ["enum"] = Array([.. words, null]) };

    public static JsonObject Words<T>()
        where T : struct, Enum => Words([.. Enum.GetValues<T>().Select(EnumName.Lower)]);

    /// <summary>One of the given strings, in any letter case.</summary>
    public static JsonObject Words(params string[] words) => Of("string").With("anyOf", new JsonArray(
        new JsonObject { ["enum"] = Array(words) }, new JsonObject { ["pattern"] = $"^({string.Join('|', words.Select(AnyCase))})$" }));

    public static string AnyCase(string word) =>
        string.Concat(word.Select(static letter => letter == '_' ? "[-_ ]?" : $"[{letter}{char.ToUpperInvariant(letter)}]"));

    /// <summary>An object that allows only these fields.</summary>
    public static JsonObject Fields(params (string Name, JsonObject Shape, string Description)[] fields)
    {
        var (named, others) = (new JsonObject(), new JsonObject());
        foreach (var (name, shape, description) in fields)
        {
            shape["type"]?.AsArray().Add((JsonNode)"null");
            if (Camel(name) != name) others[$"^{Camel(name)}$"] = shape.DeepClone();
            shape.Insert(0, "description", description);
            named[name] = shape;
        }

        var whole = Of("object").With("properties", named).With("additionalProperties", false);
        return others.Count == 0 ? whole : whole.With("patternProperties", others);
    }

    /// <summary>Requires an object to have none of these fields, other than with a null value.</summary>
    public static JsonObject Lacks(params string[] names) => new()
    {
        ["patternProperties"] = new JsonObject { [$"^({string.Join('|', names.Union(names.Select(Camel)))})$"] = Of("null") },
    };

    /// <summary>Requires an object to have at least one of these fields. Values that aren't objects pass.</summary>
    public static JsonObject Has(params string[] names) =>
        AnyOf([.. names.Union(names.Select(Camel)).Select(static name => Has(name, Not(Of("null"))))]);

    public static JsonObject Has(string name, JsonObject shape) => Member(name, shape).With("required", Array([name]));

    public static JsonObject Member(string name, JsonObject shape) => new() { ["properties"] = new JsonObject { [name] = shape } };

    public static JsonObject AtMostOne(params string[] names) => AnyOf([.. names.Select(name => Lacks([.. names.Except([name])]))]);

    public static JsonObject AnyOf(params JsonObject[] shapes) =>
        shapes is [var only] ? only : new() { ["anyOf"] = new JsonArray(shapes) };

    public static JsonObject Not(JsonObject shape) => new() { ["not"] = shape };

    public static JsonObject If(JsonObject condition, JsonObject then) => new() { ["if"] = condition, ["then"] = then };

    /// <summary>Adds constraints that must all hold.</summary>
    public static JsonObject Rules(this JsonObject shape, params JsonObject[] rules) => shape.With("allOf", new JsonArray(rules));

    public static JsonObject Length(this JsonObject shape, int max) => shape.With("minLength", 1).With("maxLength", max);

    public static JsonObject With(this JsonObject shape, string keyword, JsonNode value)
    {
        shape.Add(keyword, value);
        return shape;
    }

    /// <summary>
    /// Merges a schema for other types into this schema. That works because each JSON Schema keyword applies only to its own type, and
    /// editors give better messages for it than for <c>anyOf</c>. If both schemas have a pattern, a string may match either.
    /// </summary>
    public static JsonObject Or(this JsonObject shape, JsonObject other)
    {
        shape["type"] = Array(shape["type"]!.AsArray().GetValues<string>().Union(other["type"]!.AsArray().GetValues<string>()));
        foreach (var (keyword, value) in other.Where(static member => member.Key != "type"))
        {
            if (keyword == "pattern" && shape[keyword] is { } first) shape[keyword] = $"{first}|{value}";
            else shape.Add(keyword, value!.DeepClone());
        }

        return shape;
    }

    public static JsonArray Array(IEnumerable<string?> texts) => [.. texts.Select(static text => (JsonNode?)text)];

    private static string Camel(string name) =>
        string.Concat(name.Split('_').Select(static (word, at) => at == 0 ? word : char.ToUpperInvariant(word[0]) + word[1..]));
}
