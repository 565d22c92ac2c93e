using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Checks that a workflow that a handler has returned doesn't wait for a signal that has completed an earlier wait of the run. A submitted
/// document is checked by <see cref="WorkflowMistakes"/>, which can't know what its handlers will return. Approvals that run side by side
/// or have computed names are left to <see cref="SharedApprovalCheck"/>.
/// </summary>
internal static class ReturnedWaitCheck
{
    /// <summary>Returns the reason to reject <paramref name="body"/> as the result of the task, or null.</summary>
    public static string? Validate(WorkflowCells cells, TaskDefinition task, WorkflowDefinition body)
    {
        var names = body.AllTasks.Where(static wait => WaitTerms.FilterOf(wait) is null).Select(WaitTerms.EventOf).OfType<string>()
            .Where(static name => !ValueTemplate.IsIn(name)).ToHashSet();
        return names.Count == 0 || cells.Mailbox is not { } mailbox || FindEarlier(cells, task, mailbox, names) is not { } shared
            ? null
            : $"waits for '{DocumentPath.Shorten(shared)}', as another task of this run does, so one signal would complete both waits. "
                + "Give each wait its own event, with a name such as 'approval-$INPUT.id', or in a typed flow with 'by: x => x.Id'";
    }

    // Looks at the tasks that have led to this one, which include the earlier rounds of a recursion.
    private static string? FindEarlier(WorkflowCells cells, TaskDefinition task, WorkflowCells mailbox, HashSet<string> names)
    {
        var (seen, pending) = (new HashSet<int>(), new Stack<int>(task.DependsOn));
        while (pending.TryPop(out var index))
        {
            if (!seen.Add(index)) continue;
            var earlier = cells.Definition!.Tasks[index];
            foreach (var dependency in earlier.DependsOn) pending.Push(dependency);
            if (EventOf(cells, earlier) is { } own && names.Contains(own)) return own;
            if (EventsOfChild(cells, index) is { } events && names.FirstOrDefault(events.Contains) is { } name) return name;
        }

        return cells != mailbox && cells is { IsStep: false, Parent: { } parent }
            ? FindEarlier(parent, parent.Definition!.Tasks[cells.Lineage!.Task], mailbox, names)
            : null;
    }

    // Every element of a later loop asks for these events, so they are collected once for each status of the task. A child that is still
    // running isn't earlier: its waits run side by side with the new ones.
    private static HashSet<string>? EventsOfChild(WorkflowCells cells, int task)
    {
        if (cells.StatusOf(task) is not { } status || !status.State.IsTerminal() || cells.ChildOf(task) is not { } child) return null;
        var cache = child.Run!.Cache;
        if (cache.TreeEvents.Status != status.Timestamp.Value)
            cache.TreeEvents = (status.Timestamp.Value, [.. child.Tree().SelectMany(EventsOf).OfType<string>()]);
        return cache.TreeEvents.Names;
    }

    private static IEnumerable<string?> EventsOf(WorkflowCells cells) => cells.Definition!.Tasks.Select(task => EventOf(cells, task));

    // A wait that was skipped or has failed has approved nothing, so it is safe to wait for its event again.
    private static string? EventOf(WorkflowCells cells, TaskDefinition task) =>
        WaitTerms.EventOf(task) is { } name && cells.Run?[task.Index] is not (TaskState.Skipped or TaskState.Failed or TaskState.Cancelled)
            ? name
            : null;
}
