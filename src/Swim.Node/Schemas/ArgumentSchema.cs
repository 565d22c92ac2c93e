using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Workflows;

namespace Swim.Node.Schemas;

/// <summary>
/// Validates a task's arguments against a JSON Schema. At submission, before references such as <c>$INPUT</c> are resolved, it reports only
/// errors that hold for any value of the references, and passes anything that it can't evaluate. For an attempt, it is exact, provided that
/// <see cref="SchemaSupport"/> has accepted the schema.
/// </summary>
/// <param name="json">The schema.</param>
/// <param name="hasTime">Returns false once validation must stop.</param>
internal sealed class ArgumentSchema(string json, Func<bool> hasTime)
{
    // The depth is limited, because a schema may refer to itself.
    private const int DepthMax = 32, ResolvedDepthMax = 200;

    public JsonNode? Root { get; } = JsonDocumentReader.Read(Encoding.UTF8.GetBytes(json)).Root?.ToJsonNode();

    /// <summary>Returns what a <c>$ref</c> points to, or null. It is relative to the innermost enclosing schema that has an $id.</summary>
    public static JsonNode? Resolve(JsonNode from, string pointer)
    {
        if (Uri.UnescapeDataString(pointer).Split('/') is not ["#", .. var segments]) return null;
        while (from.Parent is { } parent && ValueRules.TextOf((from as JsonObject)?["$id"]) is null or ['#', ..]) from = parent;
        return segments.Aggregate<string, JsonNode?>(from, FollowPointerSegment);
    }

    public IEnumerable<SchemaFault> Check(JsonNode? arguments) => Check(new SchemaValue(arguments, []), Root, 0);

    /// <summary>Validates the arguments of an attempt, whose references have been replaced with their values.</summary>
    /// <exception cref="TimeoutException">The time or the depth has run out. Enumerating the result can throw this too.</exception>
    public IEnumerable<SchemaFault> CheckResolved(JsonNode? arguments) => Check(new SchemaValue(arguments, [], isResolved: true), Root, 0);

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
        if (node is not JsonObject schema || value.IsUnknown) return [];
        if (++depth > (value.IsResolved ? ResolvedDepthMax : DepthMax) || !hasTime())
            return value.IsResolved ? throw new TimeoutException() : [];
        if (ValueRules.TextOf(schema["$ref"]) is not { } pointer) return CheckKeywords(value, schema, depth);
        var errors = Check(value, Resolve(schema, pointer), depth);
        // Some validators of drafts before 2019-09 ignore the keywords next to a $ref, so a submission may pass without them.
        return value.IsResolved ? errors.Concat(CheckKeywords(value, schema, depth)) : errors;
    }

    private IEnumerable<SchemaFault> CheckKeywords(SchemaValue value, JsonObject schema, int depth)
    {
        if (ValueRules.FindViolation(value, schema) is { } violation) return [value.CreateError(violation)];
        if (value.IsResolved && schema["not"] is { } excluded && !Check(value, excluded, depth).Any())
            return [value.CreateError("is not allowed.")];
        return CheckChildren(value, schema, depth)
            .Concat((schema["allOf"] as JsonArray ?? []).SelectMany(part => Check(value, part, depth)))
            .Concat(CheckAlternatives(value, schema["anyOf"] as JsonArray ?? [], depth, isExclusive: false))
            .Concat(CheckAlternatives(value, schema["oneOf"] as JsonArray ?? [], depth, isExclusive: value.IsResolved));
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
        if (value.IsResolved && schema["propertyNames"] is { } names && Check(new(name, [], isResolved: true), names, depth).Any())
            return [value.Member(name).CreateError("has a name that is not allowed.")];
        var known = schema["properties"] as JsonObject ?? [];
        var patterns = schema["patternProperties"] as JsonObject ?? [];
        var matching = patterns.Where(pattern => value.IsResolved && SchemaPattern.IsMatch(name, pattern.Key))
            .Select(static pattern => pattern.Value).ToList();
        if (known.TryGetPropertyValue(name, out var memberSchema)) matching.Add(memberSchema);
        if (matching.Count > 0) return matching.SelectMany(part => Check(value.Member(name), part, depth));
        // Only an attempt's check evaluates the patterns.
        var additional = patterns.Count > 0 && !value.IsResolved ? null : schema["additionalProperties"];
        return IsFalse(additional)
            ? [UnknownMemberError(value, name, [.. known.Select(static property => property.Key)])]
            : Check(value.Member(name), additional, depth);
    }

    private IEnumerable<SchemaFault> CheckItem(SchemaValue value, int index, JsonObject schema, int depth)
    {
        var tupleSchemas = (schema["prefixItems"] ?? schema["items"]) as JsonArray;
        var rest = schema["items"] is JsonArray && value.IsResolved ? schema["additionalItems"] : schema["items"];
        return Check(value.Item(index), index < tupleSchemas?.Count ? tupleSchemas[index] : rest, depth);
    }

    // If no alternative matches, the error is reported for the first alternative that matched most deeply, which is probably the intended
    // one.
    private IEnumerable<SchemaFault> CheckAlternatives(SchemaValue value, JsonArray alternatives, int depth, bool isExclusive)
    {
        var errors = alternatives.Select(alternative => Check(value, alternative, depth).FirstOrDefault())
            .TakeWhile(static error => error is not null).ToList();
        if (isExclusive && alternatives.Skip(errors.Count + 1).Any(other => !Check(value, other, depth).Any()))
            yield return value.CreateError("fits more than one of its forms, and must fit exactly one.");
        if (errors.Count < alternatives.Count || errors.MaxBy(static error => error!.Steps.Count) is not { } nearest) yield break;
        yield return nearest with { Message = $"{value.Name} fits none of its {errors.Count} forms. The nearest: {nearest.Message}" };
    }
}
