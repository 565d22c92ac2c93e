using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Tools;

namespace Swim.Node.Schemas;

/// <summary>A part of a task's arguments, as far as it is known at submission.</summary>
/// <param name="node">As it is stored, with its references.</param>
/// <param name="steps">The names and indexes that lead to it.</param>
internal sealed class SchemaValue(JsonNode? node, ImmutableList<object> steps)
{
    private readonly ValueTemplate? _template = node?.GetValueKind() == JsonValueKind.String && ValueTemplate.IsIn(node.GetValue<string>())
        ? ValueTemplate.Parse(node.GetValue<string>(), out _)
        : null;

    public JsonNode? Node => node;

    /// <summary>True where it is one reference, which can stand for anything.</summary>
    public bool IsUnknown => _template?.Whole is not null;

    /// <summary>True for a number, a boolean, null, and a string in which nothing is replaced.</summary>
    public bool IsLiteral => _template is null && node is null or JsonValue;

    /// <summary>Its type as JSON Schema names it.</summary>
    public string Type => node?.GetValueKind() switch
    {
        JsonValueKind.Object => "object",
        JsonValueKind.Array => "array",
        JsonValueKind.String => "string",
        JsonValueKind.Number => "number",
        JsonValueKind.True or JsonValueKind.False => "boolean",
        _ => "null",
    };

    /// <summary>What a message calls it.</summary>
    public string Name => steps.IsEmpty
        ? "'arguments'"
        : $"'{string.Concat(steps.Select(static step => step is string name ? DocumentPath.Member(name) : $"[{step}]")).TrimStart('.')}'";

    public SchemaValue Member(string name) => new(node![name], steps.Add(name));

    public SchemaValue Item(int index) => new(node![index], steps.Add(index));

    public SchemaFault Fault(Wording predicate) => new(steps, $"{Name} {predicate}") { Suggestion = predicate.Meant };
}
