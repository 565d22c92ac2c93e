using Swim.Node.Web.Screens;
using Swim.V1;

namespace Swim.Node.Web.Graphs;

/// <summary>Builds the dashboard's graph for a workflow document that hasn't run. It shows the top-level tasks with their tools.</summary>
internal static class PlanGraph
{
    public static Graph Draw(IReadOnlyList<PlannedTask> plan, string document)
    {
        var topLevel = plan.Where(static task => !task.Path.Contains('/', StringComparison.Ordinal)).ToDictionary(static task => task.Path);
        var tasks = topLevel.Values.Select(static task => new V1.Task { Id = task.Path, Tool = task.Tool, DependsOn = { task.DependsOn } });
        var groups = TaskGroups.Of(CleanupOrder.Apply([.. tasks], document));
        return new Graph(groups, [.. groups.Select(group => BoxOf(group, topLevel[group.Id]))]);
    }

    private static GraphBox BoxOf(TaskGroup group, PlannedTask first)
    {
        var detail = group.Tasks.Count > 1 ? "" : first.Repeats ? "a loop" : first.Tool;
        return new GraphBox(Graph.TitleOf(group), detail, Look.Pending, null) { IsCollapsed = group.Tasks.Count > 1 || first.Repeats };
    }
}
