using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Tools;

namespace Swim.Node.Schemas;

/// <summary>
/// Validates a task's arguments against a JSON Schema at submission, before references such as <c>$INPUT</c> are resolved. It reports only
/// errors that hold for any value of the references. Anything that it can't evaluate passes: unsupported keywords, a <c>$ref</c> to another
/// document, and whatever remains when the time runs out.
/// </summary>
/// <param name="json">The schema.</param>
/// <param name="hasTime">Returns false once validation must stop.</param>
internal sealed class ArgumentSchema(string json, Func<bool> hasTime)
{
    // The depth is limited, because a schema may refer to itself.
    private const int DepthMax = 32;

    private readonly JsonNode? _root = JsonDocumentReader.Read(Encoding.UTF8.GetBytes(json)).Root?.ToJsonNode();

    public IEnumerable<SchemaFault> Check(JsonNode? arguments) => Check(new SchemaValue(arguments, []), _root, 0);

    private static bool IsFalse(JsonNode? schema) => schema?.GetValueKind() == JsonValueKind.False;

    private static JsonNode? Step(JsonNode? node, string name) => node is JsonArray items
        ? items.ElementAtOrDefault(int.TryParse(name, CultureInfo.InvariantCulture, out var index) ? index : -1)
        : (node as JsonObject)?[name.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal)];

    private static IEnumerable<SchemaFault> Missing(SchemaValue value, JsonObject members, JsonObject schema) =>
        from name in (schema["required"] as JsonArray ?? []).Select(ValueRules.TextOf).OfType<string>()
        where !members.ContainsKey(name)
        select value.Fault("") with { Message = $"{value.Member(name).Name} is missing: add it." };

    private static SchemaFault Unknown(SchemaValue value, string name, List<string> known) => value.Member(name).Fault(known.Count == 0
        ? "is unknown: remove it."
        : $"is unknown; there are {ValueRules.ListOf(known)}." + Wording.Near(name, known));

    private IEnumerable<SchemaFault> Check(SchemaValue value, JsonNode? node, int depth)
    {
        if (IsFalse(node)) return [value.Fault("is not allowed: remove it.")];
        if (node is not JsonObject schema || value.IsUnknown || ++depth > DepthMax || !hasTime()) return [];
        // Before draft 2019-09, keywords next to a $ref are ignored.
        if (ValueRules.TextOf(schema["$ref"]) is { } pointer) return Check(value, Resolve(schema, pointer), depth);
        if (ValueRules.BrokenBy(value, schema) is { } broken) return [value.Fault(broken)];
        return Parts(value, schema, depth)
            .Concat((schema["allOf"] as JsonArray ?? []).SelectMany(part => Check(value, part, depth)))
            .Concat(Choice(value, schema["anyOf"] as JsonArray ?? [], depth))
            .Concat(Choice(value, schema["oneOf"] as JsonArray ?? [], depth));
    }

    private IEnumerable<SchemaFault> Parts(SchemaValue value, JsonObject schema, int depth) => value.Node switch
    {
        JsonObject members =>
            members.SelectMany(member => Member(value, member.Key, schema, depth)).Concat(Missing(value, members, schema)),
        JsonArray items => items.SelectMany((_, index) => Item(value, index, schema, depth)),
        _ => [],
    };

    private IEnumerable<SchemaFault> Member(SchemaValue value, string name, JsonObject schema, int depth)
    {
        var known = schema["properties"] as JsonObject ?? [];
        if (known.TryGetPropertyValue(name, out var own)) return Check(value.Member(name), own, depth);
        var rest = schema.ContainsKey("patternProperties") ? null : schema["additionalProperties"];
        return IsFalse(rest) ? [Unknown(value, name, [.. known.Select(static one => one.Key)])] : Check(value.Member(name), rest, depth);
    }

    private IEnumerable<SchemaFault> Item(SchemaValue value, int index, JsonObject schema, int depth)
    {
        var first = (schema["prefixItems"] ?? schema["items"]) as JsonArray;
        return Check(value.Item(index), index < first?.Count ? first[index] : schema["items"], depth);
    }

    // If no alternative matches, the error is reported for the first alternative that matched most deeply, which is probably the intended
    // one. oneOf is treated like anyOf.
    private IEnumerable<SchemaFault> Choice(SchemaValue value, JsonArray alternatives, int depth)
    {
        var faults = alternatives.Select(one => Check(value, one, depth).FirstOrDefault())
            .TakeWhile(static one => one is not null).ToList();
        if (faults.Count < alternatives.Count || faults.MaxBy(static fault => fault!.Steps.Count) is not { } nearest) yield break;
        yield return nearest with { Message = $"{value.Name} fits none of its {faults.Count} forms. The nearest: {nearest.Message}" };
    }

    // A JSON pointer is relative to the innermost enclosing schema that has an $id.
    private JsonNode? Resolve(JsonNode from, string pointer)
    {
        if (Uri.UnescapeDataString(pointer).Split('/') is not ["#", .. var steps]) return null;
        while (from != _root && ValueRules.TextOf((from as JsonObject)?["$id"]) is null or ['#', ..]) from = from.Parent!;
        return steps.Aggregate<string, JsonNode?>(from, Step);
    }
}
