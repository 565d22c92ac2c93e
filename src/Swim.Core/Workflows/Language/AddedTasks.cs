using System.Text.RegularExpressions;

namespace Swim.Core.Workflows;

/// <summary>
/// Finds the helper tasks that the C# client adds to the steps that the user wrote, so that they can be told apart when a workflow is
/// displayed. These are the wait before a delayed job, and the gates and joins of a typed flow's branches. They are recognized by name,
/// because a marker in the document would change the ID of every existing flow.
/// </summary>
internal static partial class AddedTasks
{
    private const string Echo = "builtin:echo";

    /// <summary>Returns the indexes of the helper tasks, in ascending order. The result never includes all tasks.</summary>
    public static IReadOnlyList<int> FindIndexes<T>(IReadOnlyList<T> tasks, Func<T, (string Id, string Tool)> nameOf)
    {
        // A delayed job consists of exactly two tasks: the wait, and then the job's handler.
        if (tasks is [var first, var second] && nameOf(first).Tool == ControlTools.Wait && nameOf(second).Id == JobConventions.TaskId)
            return [JobConventions.WaitIndex];
        var added = new List<int>();
        for (var index = 0; index < tasks.Count; index++)
        {
            var (id, tool) = nameOf(tasks[index]);
            if (!FlowTaskIdPattern().IsMatch(id)) return [];
            if (tool == Echo && BranchTaskIdPattern().IsMatch(id)) added.Add(index);
        }

        return added.Count < tasks.Count ? added : [];
    }

    // A typed flow appends a number to every task ID. In a loop, the element's index follows it.
    [GeneratedRegex(@"-[0-9]+(?:\.[0-9]+)?\z", RegexOptions.CultureInvariant)]
    private static partial Regex FlowTaskIdPattern();

    [GeneratedRegex(@"\A(?:then|else|chosen|value)-[0-9]+(?:\.[0-9]+)?\z", RegexOptions.CultureInvariant)]
    private static partial Regex BranchTaskIdPattern();
}
