using System.Text.Json.Nodes;
using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Runs.Control;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Planning.Control;

/// <summary>
/// What a child starts with: its number of elements, and its input. <paramref name="Source"/> is as in <see cref="Lineage"/>.
/// </summary>
internal sealed record ChildInput(int Elements, byte[] Json, WorkflowId Source = default)
{
    private static readonly ChildInput None = new(1, []);

    /// <summary>From the arguments of <see cref="ControlTools.Run"/>. Of no use where the evaluation fails.</summary>
    public static ChildInput Of(JsonObject arguments, FlowValues values, ValueScope scope)
    {
        if (arguments["replicas"] is { } replicas) return new ChildInput(replicas.GetValue<int>(), []);
        if (arguments["input"] is { } input) return new ChildInput(1, CanonicalJson.Write(values.Resolve(input, scope)));
        if (arguments["matrix"] is JsonArray axes) return OfMatrix(axes, values.Refer(arguments["exclude"], scope), values, scope);
        if (arguments["foreach"] is not { } written) return None;
        var list = ListOf("foreach", written, values, scope);
        if (list is not ResultsOf<DocumentNode> { Child: var source }) return Of(list);
        var hashes = Enumerable.Range(0, list.Count).Select(element => Values.Of($"{values.HashOf(source, element)}"));
        return Of([.. hashes]) with { Source = source.Id };
    }

    private static ChildInput Of(IReadOnlyList<DocumentNode> items) =>
        new(items.Count, CanonicalJson.Write(DocumentNode.List(items, 0, 0)));

    private static IReadOnlyList<DocumentNode> ListOf(string name, JsonNode? written, FlowValues values, ValueScope scope)
    {
        var list = values.Refer(written, scope);
        if (list.Kind != DocumentKind.List)
            values.Fail(
                ToolFailureCode.InvalidArgument, $"'{name}' needs a list, and this is {list.Describe()}. json() and lines() read text.");
        return list.Items;
    }

    // The first list varies slowest.
    private static ChildInput OfMatrix(JsonArray written, DocumentNode exclude, FlowValues values, ValueScope scope)
    {
        var axes = written.Select(axis => (Name: $"{axis![0]}", Items: ListOf($"{axis[0]}", axis[1], values, scope).ToList())).ToList();
        var count = axes.Aggregate(1.0, static (product, axis) => product * axis.Items.Count);
        if (count == 0) return Of([]);
        var bytes = count * axes.Sum(static axis => axis.Name.Length + ((double)Of(axis.Items).Json.Length / axis.Items.Count));
        if (count > WorkflowLimits.TasksMax || bytes + (count * CanonicalJson.Write(exclude).Length) > WorkflowLimits.DefinitionBytesMax)
        {
            values.Fail(
                FlowCodes.TreeTooLarge, $"The matrix has over {WorkflowLimits.TasksMax} combinations, or too large ones: split it.");
            return None;
        }

        IEnumerable<IEnumerable<(string, DocumentNode)>> rows = [[]];
        foreach (var (name, items) in axes) rows = rows.SelectMany(row => items.Select(item => row.Append((name, item))));
        return Of([.. rows.Select(Values.Map).Where(row => !exclude.Items.Any(pattern => Matches(row, pattern)))]);
    }

    // 8 and "8" are the same version.
    private static bool Matches(DocumentNode row, DocumentNode pattern) => pattern.Members.All(member =>
        ValueTemplate.TextOf(row.At(member.Name)?.ToJsonNode()) == ValueTemplate.TextOf(member.Value.ToJsonNode()));
}
