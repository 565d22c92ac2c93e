namespace Swim.Core.Workflows;

/// <summary>
/// A topological order of a workflow's tasks, computed with Kahn's algorithm (1962). The same input always gives the same order.
/// </summary>
/// <param name="Order">All task indexes, each after its dependencies. The list is incomplete if there is a cycle.</param>
/// <param name="Layers">The number of tasks on the longest chain of dependencies.</param>
/// <param name="Cycle">
/// The task indexes along one cycle, starting with the lowest. Each task depends on the next, and the last depends on the first. The list
/// is empty if there is no cycle.
/// </param>
internal sealed record DependencyOrder(IReadOnlyList<int> Order, int Layers, IReadOnlyList<int> Cycle)
{
    /// <summary>
    /// Sorts the tasks, where task i depends on the tasks in <c>dependsOn[i]</c>. Every index must exist, and must not be repeated within a
    /// list.
    /// </summary>
    public static DependencyOrder Of(IReadOnlyList<IReadOnlyList<int>> dependsOn)
    {
        var blockerCounts = dependsOn.Select(dependencies => dependencies.Count).ToArray();
        var layer = new int[dependsOn.Count];
        var dependents = Reverse(dependsOn);
        var order = Enumerable.Range(0, blockerCounts.Length).Where(task => blockerCounts[task] == 0).ToList();
        for (var next = 0; next < order.Count; next++)
        {
            foreach (var dependent in dependents[order[next]])
            {
                layer[dependent] = Math.Max(layer[dependent], layer[order[next]] + 1);
                if (--blockerCounts[dependent] == 0) order.Add(dependent);
            }
        }
        var cycle = order.Count == blockerCounts.Length ? [] : FindCycle(dependsOn, blockerCounts);
        return new DependencyOrder(order, layer.Length == 0 ? 0 : layer.Max() + 1, cycle);
    }

    private static List<int>[] Reverse(IReadOnlyList<IReadOnlyList<int>> dependsOn)
    {
        var dependents = new List<int>[dependsOn.Count];
        for (var task = 0; task < dependents.Length; task++) dependents[task] = [];
        for (var task = 0; task < dependents.Length; task++)
        {
            foreach (var dependency in dependsOn[task]) dependents[dependency].Add(task);
        }
        return dependents;
    }

    // Every task that is still blocked depends on another blocked task, so following those dependencies must eventually revisit a task.
    private static List<int> FindCycle(IReadOnlyList<IReadOnlyList<int>> dependsOn, int[] blockerCounts)
    {
        var positionInWalk = new Dictionary<int, int>();
        var walk = new List<int>();
        var task = Array.FindIndex(blockerCounts, count => count > 0);
        while (positionInWalk.TryAdd(task, walk.Count))
        {
            walk.Add(task);
            task = dependsOn[task].First(dependency => blockerCounts[dependency] > 0);
        }
        var cycle = walk[positionInWalk[task]..];
        var lowest = cycle.IndexOf(cycle.Min());
        return [.. cycle[lowest..], .. cycle[..lowest]];
    }
}
