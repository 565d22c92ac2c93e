using Swim.Node.Web.Screens;
using Swim.V1;

namespace Swim.Node.Web.Graphs;

/// <summary>The graph of a document that has not run: its top-level tasks with their tools.</summary>
internal static class PlanGraph
{
    /// <summary>Null where the node is too old to give a plan.</summary>
    public static Graph? Draw(IReadOnlyList<PlannedTask> plan)
    {
        var top = plan.Where(static task => !task.Path.Contains('/', StringComparison.Ordinal)).ToDictionary(static task => task.Path);
        if (top.Count == 0) return null;
        var groups = TaskGroups.Of(
            [.. top.Values.Select(static one => new V1.Task { Id = one.Path, Tool = one.Tool, DependsOn = { one.DependsOn } })]);
        return new Graph(groups, [.. groups.Select(group => BoxOf(group, top[group.Id]))]);
    }

    private static GraphBox BoxOf(TaskGroup group, PlannedTask first)
    {
        var detail = group.Tasks.Count > 1 ? "" : first.Repeats ? "a loop" : first.Tool;
        return new GraphBox(Graph.TitleOf(group), detail, Look.Pending, null) { IsFolded = group.Tasks.Count > 1 || first.Repeats };
    }
}
