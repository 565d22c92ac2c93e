using System.Text.RegularExpressions;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Workflows;

/// <summary>
/// Finds the tasks that the C# client has added to the steps that somebody wrote: the wait before a job, and the gates and joins of a
/// flow's choices. They are known by their names, because a mark in the document would change the ID of every existing flow.
/// </summary>
internal static partial class AddedTasks
{
    private const string Echo = "builtin:echo";

    /// <summary>Gives their indexes, ascending. At least one task is always left.</summary>
    public static IReadOnlyList<int> Among<T>(IReadOnlyList<T> tasks, Func<T, (string Id, string Tool)> nameOf)
    {
        if (tasks is [var first, var second] && nameOf(first).Tool == ControlTools.Wait && nameOf(second).Id == Jobs.TaskId)
            return [Jobs.Wait];
        var added = new List<int>();
        for (var at = 0; at < tasks.Count; at++)
        {
            var (id, tool) = nameOf(tasks[at]);
            if (!OfFlow().IsMatch(id)) return [];
            if (tool == Echo && OfChoice().IsMatch(id)) added.Add(at);
        }

        return added.Count < tasks.Count ? added : [];
    }

    // A flow numbers all its tasks. In a loop, the number of the element follows.
    [GeneratedRegex(@"-[0-9]+(?:\.[0-9]+)?\z", RegexOptions.CultureInvariant)]
    private static partial Regex OfFlow();

    [GeneratedRegex(@"\A(?:then|else|chosen|value)-[0-9]+(?:\.[0-9]+)?\z", RegexOptions.CultureInvariant)]
    private static partial Regex OfChoice();
}
