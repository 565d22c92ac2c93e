using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Workflows;

namespace Swim.Node.Schemas;

/// <summary>
/// A value inside a task's arguments, together with its path, for schema validation at submission. The value may contain references such as
/// <c>$INPUT</c>, which aren't resolved yet.
/// </summary>
/// <param name="node">The value as it is stored, including its references.</param>
/// <param name="path">The member names and array indexes that lead to the value.</param>
/// <param name="isResolved">True if the references have been replaced, so that text which looks like one is only text.</param>
internal sealed class SchemaValue(JsonNode? node, ImmutableList<object> path, bool isResolved = false)
{
    private readonly ValueTemplate? _template =
        !isResolved && node?.GetValueKind() == JsonValueKind.String && ValueTemplate.IsIn(node.GetValue<string>())
            ? ValueTemplate.Parse(node.GetValue<string>(), out _)
            : null;

    public JsonNode? Node => node;

    /// <summary>True for the arguments of an attempt, whose validation must be exact.</summary>
    public bool IsResolved => isResolved;

    /// <summary>True if the value is a single reference, which can resolve to anything.</summary>
    public bool IsUnknown => _template?.Whole is not null;

    /// <summary>True for a number, a Boolean, null, or a string without references.</summary>
    public bool IsLiteral => _template is null && node is null or JsonValue;

    /// <summary>The value's type, as JSON Schema names it.</summary>
    public string Type => node?.GetValueKind() switch
    {
        JsonValueKind.Object => "object",
        JsonValueKind.Array => "array",
        JsonValueKind.String => "string",
        JsonValueKind.Number => "number",
        JsonValueKind.True or JsonValueKind.False => "boolean",
        _ => "null",
    };

    /// <summary>The value's quoted path, for error messages.</summary>
    public string Name => path.IsEmpty
        ? "'arguments'"
        : $"'{string.Concat(path.Select(static segment => segment is string name ? DocumentPath.Member(name) : $"[{segment}]")).TrimStart('.')}'";

    public SchemaValue Member(string name) => new(node![name], path.Add(name), isResolved);

    public SchemaValue Item(int index) => new(node![index], path.Add(index), isResolved);

    public SchemaFault CreateError(Wording description) => new(path, $"{Name} {description}") { Suggestion = description.Meant };
}
