using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Planning.Control;

/// <summary>
/// Checks that a workflow that a handler has returned doesn't wait for a signal that belongs to another wait of the run. A submitted
/// document is checked by <see cref="WorkflowMistakes"/>, which can't know what its handlers will return.
/// </summary>
internal static class ReturnedWaitCheck
{
    /// <summary>Returns the reason to reject <paramref name="body"/> as the result of the task, or null.</summary>
    public static string? Validate(WorkflowCells cells, TaskDefinition task, WorkflowDefinition body)
    {
        var waits = body.AllTasks
            .Where(static wait => WaitTerms.EventOf(wait) is { } name && !ValueTemplate.IsIn(name) && WaitTerms.FilterOf(wait) is null)
            .ToList();
        if (waits.Count == 0 || cells.Mailbox is not { } mailbox) return null;
        var approvals = NamesOf(waits.Where(static wait => WaitTerms.IsApproval(wait, WaitTerms.EventOf(wait)!)));
        var shared = FindEarlier(cells, task, mailbox, NamesOf(waits)) ?? FindAnywhere(cells, task, mailbox, approvals);
        return shared is null
            ? null
            : $"waits for '{DocumentPath.Shorten(shared)}', as another task of this run does, so one signal would complete both waits. "
                + "Give each wait its own event, with a name such as 'approval-$INPUT.id', or in a typed flow with 'by: x => x.Id'";
    }

    private static HashSet<string> NamesOf(IEnumerable<TaskDefinition> waits) => [.. waits.Select(static wait => WaitTerms.EventOf(wait)!)];

    // Looks at the tasks that have led to this one, which include the earlier rounds of a recursion.
    private static string? FindEarlier(WorkflowCells cells, TaskDefinition task, WorkflowCells mailbox, HashSet<string> names)
    {
        var (seen, pending) = (new HashSet<int>(), new Stack<int>(task.DependsOn));
        while (pending.TryPop(out var index))
        {
            if (!seen.Add(index)) continue;
            var earlier = cells.Definition!.Tasks[index];
            foreach (var dependency in earlier.DependsOn) pending.Push(dependency);
            var candidates = cells.ChildOf(index)?.Tree().SelectMany(EventsOf) ?? [EventOf(cells, earlier)];
            if (candidates.OfType<string>().FirstOrDefault(names.Contains) is { } name) return name;
        }

        return cells != mailbox && cells is { IsStep: false, Parent: { } parent }
            ? FindEarlier(parent, parent.Definition!.Tasks[cells.Lineage!.Task], mailbox, names)
            : null;
    }

    // Waits that run side by side may share an event, unless it is an approval. The task's previous child belongs to an earlier round or
    // try, after which its wait needs a newer event.
    private static string? FindAnywhere(WorkflowCells cells, TaskDefinition task, WorkflowCells mailbox, HashSet<string> approvals)
    {
        if (approvals.Count == 0) return null;
        var previous = cells.ChildOf(task.Index)?.Tree().ToHashSet() ?? [];
        return mailbox.Tree().Where(other => !previous.Contains(other) && other.Mailbox == mailbox).SelectMany(EventsOf).OfType<string>()
            .FirstOrDefault(approvals.Contains);
    }

    private static IEnumerable<string?> EventsOf(WorkflowCells cells) => cells.Definition!.Tasks.Select(task => EventOf(cells, task));

    // A wait that was skipped or has failed has approved nothing, so it is safe to wait for its event again.
    private static string? EventOf(WorkflowCells cells, TaskDefinition task) =>
        WaitTerms.EventOf(task) is { } name && cells.Run?[task.Index] is not (TaskState.Skipped or TaskState.Failed or TaskState.Cancelled)
            ? name
            : null;
}
