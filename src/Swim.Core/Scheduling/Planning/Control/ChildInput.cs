using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The input with which a child workflow starts. It is evaluated from the <c>replicas</c>, <c>input</c>, <c>matrix</c> or <c>foreach</c>
/// argument of the control task that runs the child. <c>Elements</c> is the number of times that the body runs. If a loop iterates over the
/// results of another child, <paramref name="Source"/> is that child, and the input has only the hashes of those results. See
/// <see cref="Lineage"/>.
/// </summary>
internal sealed record ChildInput(int Elements, byte[] Json, WorkflowId Source = default)
{
    private const int ComparisonsMax = 16_000_000;

    private static readonly ChildInput None = new(1, []);

    /// <summary>
    /// Evaluates the arguments of a <see cref="ControlTools.Run"/> task. If the evaluation fails, <c>values</c> has the failure and the
    /// result must be ignored.
    /// </summary>
    public static ChildInput Of(JsonObject arguments, FlowValueResolver values, ValueScope scope)
    {
        if (arguments["replicas"] is { } replicas) return new ChildInput(replicas.GetValue<int>(), []);
        if (arguments["input"] is { } input) return new ChildInput(1, CanonicalJson.Write(values.Resolve(input, scope)));
        if (arguments["matrix"] is JsonArray axes)
            return OfMatrix(axes, values.ResolveWithoutCopy(arguments["exclude"], scope), values, scope);
        if (arguments["foreach"] is not { } expression) return None;
        var list = ListOf("foreach", expression, values, scope);
        if (list is not LazyResultList<DocumentNode> { Child: var source }) return Of(list);
        scope.Cells.OwningBucket!.Budget.Spend((long)list.Count * TurnBudget.ItemCost);
        var hashes = Enumerable.Range(0, list.Count).Select(element => ValueNodes.Of($"{values.HashOf(source, element)}"));
        return Of([.. hashes]) with { Source = source.Id };
    }

    private static ChildInput Of(IReadOnlyList<DocumentNode> items) =>
        new(items.Count, CanonicalJson.Write(DocumentNode.List(items, 0, 0)));

    private static IReadOnlyList<DocumentNode> ListOf(string name, JsonNode? expression, FlowValueResolver values, ValueScope scope)
    {
        var list = values.ResolveWithoutCopy(expression, scope);
        if (list.Kind != DocumentKind.List)
            values.Fail(
                ToolFailureCode.InvalidArgument, $"'{name}' needs a list, and this is {list.Describe()}. json() and lines() read text.");
        return list.Items;
    }

    private static ChildInput OfMatrix(JsonArray expression, DocumentNode exclude, FlowValueResolver values, ValueScope scope)
    {
        var lists = expression.Select(axis => (Name: $"{axis![0]}", Items: ListOf($"{axis[0]}", axis[1], values, scope))).ToList();
        var count = lists.Aggregate(1.0, static (product, axis) => product * axis.Items.Count);
        if (count == 0) return Of([]);
        if (count > WorkflowLimits.TasksMax) return TooLarge(values, $"has over {WorkflowLimits.TasksMax} combinations: split it");
        var axes = lists.ConvertAll(static axis => (axis.Name, Items: axis.Items.ToList()));
        if (!Fits(axes, count, scope.Cells.OwningBucket!.Budget))
            return TooLarge(values, $"has combinations of over {WorkflowLimits.DefinitionBytesMax} bytes together: use shorter values");
        var matrix = new Matrix(axes, exclude);
        if (matrix.ComparisonCount > ComparisonsMax)
            return TooLarge(values, $"needs over {ComparisonsMax} comparisons for 'exclude': let its entries name the same lists");
        scope.Cells.OwningBucket.Budget.Spend(matrix.ComparisonCount + ((long)matrix.Count * TurnBudget.ItemCost));
        return Of([.. matrix.Rows()]);
    }

    // Estimates the total size without building the combinations. Each item of an axis appears in an equal share of them.
    private static bool Fits(List<(string Name, List<DocumentNode> Items)> axes, double count, TurnBudget budget)
    {
        var bytes = 0.0;
        foreach (var (name, items) in axes)
        {
            var length = CanonicalJson.WriteWithin(DocumentNode.List(items, 0, 0), WorkflowLimits.DefinitionBytesMax)?.Length;
            budget.Spend(length ?? WorkflowLimits.DefinitionBytesMax);
            bytes += count * (name.Length + ((length ?? double.PositiveInfinity) / items.Count));
            if (bytes > WorkflowLimits.DefinitionBytesMax) return false;
        }

        return true;
    }

    private static ChildInput TooLarge(FlowValueResolver values, string reason)
    {
        values.Fail(FlowCodes.TreeTooLarge, $"The matrix {reason}.");
        return None;
    }
}
