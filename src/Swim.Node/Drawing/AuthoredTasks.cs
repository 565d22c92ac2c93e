using Swim.Core.Workflows;

namespace Swim.Node.Drawing;

/// <summary>
/// Reduces a run's tasks to those that its author wrote, for display. It hides the helper tasks that the client generates, which
/// <see cref="AddedTasks"/> recognizes.
/// </summary>
internal static class AuthoredTasks
{
    /// <summary>
    /// Returns the authored tasks. A task that depends on a hidden task takes over that task's dependencies. A generated task that has
    /// failed stays visible.
    /// </summary>
    public static IReadOnlyList<V1.Task> Of(IReadOnlyList<V1.Task> tasks)
    {
        var hidden = AddedTasks.FindIndexes(tasks, static task => (task.Id, task.Tool)).Select(index => tasks[index])
            .Where(static task => task.State != V1.TaskState.Failed).Select(static task => task.Id).ToHashSet(StringComparer.Ordinal);
        if (hidden.Count == 0) return tasks;
        var (steps, dependenciesOfHidden) = (new List<V1.Task>(), new Dictionary<string, string[]>(StringComparer.Ordinal));
        var byId = tasks.ToDictionary(static task => task.Id, StringComparer.Ordinal);
        // A flow lists each task after its dependencies, so one pass is enough.
        foreach (var task in tasks)
        {
            string[] dependencies =
                [.. DirectDependenciesOf(task, byId).SelectMany(id => dependenciesOfHidden.GetValueOrDefault(id) ?? [id]).Distinct()];
            if (hidden.Contains(task.Id)) dependenciesOfHidden[task.Id] = dependencies;
            else steps.Add(WithDependencies(task, dependencies));
        }

        return steps;
    }

    // Omits dependencies that another dependency already implies. Passing a value past a step adds such a dependency, and its arrow would
    // look like a path around that step.
    private static IEnumerable<string> DirectDependenciesOf(V1.Task task, Dictionary<string, V1.Task> byId) => task.DependsOn.Count < 2
        ? task.DependsOn
        : task.DependsOn.Except(task.DependsOn.SelectMany(id => byId.GetValueOrDefault(id)?.DependsOn ?? []));

    private static V1.Task WithDependencies(V1.Task task, string[] dependencies)
    {
        var step = task.Clone();
        step.DependsOn.Clear();
        step.DependsOn.Add(dependencies);
        return step;
    }
}
