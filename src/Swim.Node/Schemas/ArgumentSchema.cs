using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Workflows;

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

    /// <summary>Validates the arguments of an attempt, whose references have been replaced with their values.</summary>
    public IEnumerable<SchemaFault> CheckResolved(JsonNode? arguments) => Check(new SchemaValue(arguments, [], isResolved: true), _root, 0);

    private static bool IsFalse(JsonNode? schema) => schema?.GetValueKind() == JsonValueKind.False;

    private static JsonNode? FollowPointerSegment(JsonNode? node, string name) => node is JsonArray items
        ? items.ElementAtOrDefault(int.TryParse(name, CultureInfo.InvariantCulture, out var index) ? index : -1)
        : (node as JsonObject)?[name.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal)];

    private static IEnumerable<SchemaFault> CheckRequired(SchemaValue value, JsonObject members, JsonObject schema) =>
        from name in (schema["required"] as JsonArray ?? []).Select(ValueRules.TextOf).OfType<string>()
        where !members.ContainsKey(name)
        select value.CreateError("") with { Message = $"{value.Member(name).Name} is missing: add it." };

    private static SchemaFault UnknownMemberError(SchemaValue value, string name, List<string> known) =>
        value.Member(name).CreateError(known.Count == 0
        ? "is unknown: remove it."
        : $"is unknown; there are {ValueRules.ListOf(known)}." + Wording.Near(name, known));

    private IEnumerable<SchemaFault> Check(SchemaValue value, JsonNode? node, int depth)
    {
        if (IsFalse(node)) return [value.CreateError("is not allowed: remove it.")];
        if (node is not JsonObject schema || value.IsUnknown || ++depth > DepthMax || !hasTime()) return [];
        // Before draft 2019-09, keywords next to a $ref are ignored.
        if (ValueRules.TextOf(schema["$ref"]) is { } pointer) return Check(value, Resolve(schema, pointer), depth);
        if (ValueRules.FindViolation(value, schema) is { } violation) return [value.CreateError(violation)];
        return CheckChildren(value, schema, depth)
            .Concat((schema["allOf"] as JsonArray ?? []).SelectMany(part => Check(value, part, depth)))
            .Concat(CheckAlternatives(value, schema["anyOf"] as JsonArray ?? [], depth))
            .Concat(CheckAlternatives(value, schema["oneOf"] as JsonArray ?? [], depth));
    }

    private IEnumerable<SchemaFault> CheckChildren(SchemaValue value, JsonObject schema, int depth) => value.Node switch
    {
        JsonObject members =>
            members.SelectMany(member => CheckMember(value, member.Key, schema, depth)).Concat(CheckRequired(value, members, schema)),
        JsonArray items => items.SelectMany((_, index) => CheckItem(value, index, schema, depth)),
        _ => [],
    };

    private IEnumerable<SchemaFault> CheckMember(SchemaValue value, string name, JsonObject schema, int depth)
    {
        var known = schema["properties"] as JsonObject ?? [];
        if (known.TryGetPropertyValue(name, out var memberSchema)) return Check(value.Member(name), memberSchema, depth);
        var additional = schema.ContainsKey("patternProperties") ? null : schema["additionalProperties"];
        return IsFalse(additional)
            ? [UnknownMemberError(value, name, [.. known.Select(static property => property.Key)])]
            : Check(value.Member(name), additional, depth);
    }

    private IEnumerable<SchemaFault> CheckItem(SchemaValue value, int index, JsonObject schema, int depth)
    {
        var tupleSchemas = (schema["prefixItems"] ?? schema["items"]) as JsonArray;
        return Check(value.Item(index), index < tupleSchemas?.Count ? tupleSchemas[index] : schema["items"], depth);
    }

    // If no alternative matches, the error is reported for the first alternative that matched most deeply, which is probably the intended
    // one. oneOf is treated like anyOf.
    private IEnumerable<SchemaFault> CheckAlternatives(SchemaValue value, JsonArray alternatives, int depth)
    {
        var errors = alternatives.Select(alternative => Check(value, alternative, depth).FirstOrDefault())
            .TakeWhile(static error => error is not null).ToList();
        if (errors.Count < alternatives.Count || errors.MaxBy(static error => error!.Steps.Count) is not { } nearest) yield break;
        yield return nearest with { Message = $"{value.Name} fits none of its {errors.Count} forms. The nearest: {nearest.Message}" };
    }

    // A JSON pointer is relative to the innermost enclosing schema that has an $id.
    private JsonNode? Resolve(JsonNode from, string pointer)
    {
        if (Uri.UnescapeDataString(pointer).Split('/') is not ["#", .. var segments]) return null;
        while (from != _root && ValueRules.TextOf((from as JsonObject)?["$id"]) is null or ['#', ..]) from = from.Parent!;
        return segments.Aggregate<string, JsonNode?>(from, FollowPointerSegment);
    }
}
