using Swim.Node.Drawing;
using Swim.V1;

namespace Swim.Node.Web.Graphs;

/// <summary>
/// The tasks that one box of a graph represents. <c>Id</c> is the ID of the first task, and <c>After</c> lists the groups that this group
/// depends on.
/// </summary>
internal sealed record TaskGroup(string Id, IReadOnlyList<V1.Task> Tasks, IReadOnlyList<string> After) : IBox;

/// <summary>
/// Collapses a workflow's tasks into groups until its graph is small enough to read and quick to draw. It first tries to merge the elements
/// of a loop, then the tasks that have the same tool and dependency layer, and finally whole bands of layers. Arrows lead only to later
/// layers, so merging never creates a cycle.
/// </summary>
internal static class TaskGroups
{
    private const int BoxesMax = 40, ArrowsMax = 150, VerticesMax = 120, BandsMax = 8;

    public static IReadOnlyList<TaskGroup> Of(IReadOnlyList<V1.Task> tasks)
    {
        var layers = LayersOf(tasks);
        var grouped = TryGroup(tasks, index => (layers[index], BaseIdOf(tasks[index].Id)))
            ?? TryGroup(tasks, index => (layers[index], tasks[index].Tool));
        if (grouped is not null) return grouped;
        var layersPerBand = (layers.Max() / BandsMax) + 1;
        var bands = tasks.Index().GroupBy(task => layers[task.Index] / layersPerBand, static task => task.Item)
            .OrderBy(static band => band.Key).Select(static band => band.ToList()).ToList();
        return [.. bands.Select((band, index) => new TaskGroup(band[0].Id, band, index == 0 ? [] : [bands[index - 1][0].Id]))];
    }

    /// <summary>Returns the ID without its loop element number, such as "resize" for "resize.17".</summary>
    public static string BaseIdOf(string id) =>
        id.LastIndexOf('.') is > 0 and var dot && dot + 1 < id.Length && !id.AsSpan(dot + 1).ContainsAnyExceptInRange('0', '9')
            ? id[..dot]
            : id;

    /// <summary>Returns a sort key that is lower for tasks that need attention sooner.</summary>
    public static int DisplayPriority(V1.Task task) => task.State switch
    {
        TaskState.Failed => 0,
        TaskState.RetryWait => 1,
        TaskState.Running or TaskState.Claimed => 2,
        TaskState.Pending => 3,
        TaskState.Cancelled => 4,
        TaskState.Succeeded => 5,
        _ => 6,
    };

    // The shortcut matters because the largest workflows are loops, and most loops have no dependencies.
    private static int[] LayersOf(IReadOnlyList<V1.Task> tasks)
    {
        if (tasks.All(static task => task.DependsOn.Count == 0)) return new int[tasks.Count];
        var layers = new DependencyLayers([.. tasks.Select(static task => new TaskGroup(task.Id, [], task.DependsOn))]);
        return [.. tasks.Select((_, index) => layers[index])];
    }

    // Groups the tasks by a key. Returns null if the resulting graph is still too large.
    private static List<TaskGroup>? TryGroup(IReadOnlyList<V1.Task> tasks, Func<int, (int Layer, string Name)> keyOf)
    {
        if (Enumerable.Range(0, tasks.Count).Select(keyOf).Distinct().Skip(BoxesMax).Any()) return null;
        var tasksByKey = Enumerable.Range(0, tasks.Count).ToLookup(keyOf, index => tasks[index]);
        var dependencyIds = tasks.SelectMany(static task => task.DependsOn).ToHashSet(StringComparer.Ordinal);
        var groupIdByTask = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var group in tasksByKey)
        {
            var first = group.First().Id;
            foreach (var task in group.Where(task => dependencyIds.Contains(task.Id))) groupIdByTask[task.Id] = first;
        }

        var groups = tasksByKey.Select(group => new TaskGroup(group.First().Id, [.. group], [.. DependenciesOf(group).Distinct()]))
            .ToList();
        return groups.Sum(static group => group.After.Count) <= ArrowsMax && new LayeredLayout(groups).LayerOf.Count <= VerticesMax
            ? groups
            : null;

        IEnumerable<string> DependenciesOf(IEnumerable<V1.Task> group) =>
            group.SelectMany(static task => task.DependsOn).Select(id => groupIdByTask.GetValueOrDefault(id)).OfType<string>();
    }
}
