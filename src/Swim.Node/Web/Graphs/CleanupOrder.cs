using Swim.Core.Workflows;
using Swim.Node.Documents;

namespace Swim.Node.Web.Graphs;

/// <summary>
/// Orders a workflow's cleanup tasks for display. The <c>on_failure</c> tasks start after all other tasks, and the <c>finally</c> tasks
/// after those. They don't list those tasks as dependencies, so a graph would otherwise draw them first.
/// </summary>
internal static class CleanupOrder
{
    /// <summary>The size of the largest workflow that is ordered, which limits the cost of reading its document.</summary>
    public const int TasksMax = 1_000;

    private const int Main = 0, OnFailure = 1, Finally = 2;

    /// <summary>
    /// Returns the tasks with the cleanup tasks last. The first tasks of each section depend on the last tasks of the previous section.
    /// </summary>
    public static IReadOnlyList<V1.Task> Apply(IReadOnlyList<V1.Task> tasks, string document)
    {
        if (tasks.Count > TasksMax || SectionsIn(document) is not { Count: > 0 } sections) return tasks;
        var (ordered, previous) = (new List<V1.Task>(), new List<string>());
        foreach (var section in tasks.GroupBy(task => sections.GetValueOrDefault(task.Id, Main)).OrderBy(static group => group.Key))
        {
            var ids = section.Select(static task => task.Id).ToHashSet(StringComparer.Ordinal);
            ordered.AddRange(section.Select(task => task.DependsOn.Any(ids.Contains) ? task : After(task, previous)));
            previous = [.. section.Select(static task => task.Id).Except(section.SelectMany(static task => task.DependsOn))];
        }

        return ordered;
    }

    private static V1.Task After(V1.Task task, List<string> dependencies)
    {
        if (dependencies.Count == 0) return task;
        var copy = task.Clone();
        copy.DependsOn.Clear();
        copy.DependsOn.Add(dependencies);
        return copy;
    }

    private static Dictionary<string, int> SectionsIn(string document)
    {
        var sections = new Dictionary<string, int>(StringComparer.Ordinal);
        var mayHaveCleanup = document.Contains("finally", StringComparison.Ordinal)
            || document.Contains("failure", StringComparison.OrdinalIgnoreCase);
        if (!mayHaveCleanup || WorkflowDocument.ReadTree(document, "")?.Root is not { } root) return sections;
        foreach (var member in root.Members.Where(static member => member.Name is "finally" or "on_failure" or "onFailure"))
        {
            foreach (var id in member.Value.Items.Select(static task => task.Find("id")).OfType<DocumentNode>())
                sections[id.Value] = member.Name == "finally" ? Finally : OnFailure;
        }

        return sections;
    }
}
