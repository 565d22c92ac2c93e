using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Keeps an approval from starting under the name of another approval of the run, because one signal would answer both. It covers what
/// <see cref="WorkflowMistakes"/> can't see in a document: computed names, and the workflows that handlers return. An approval that has
/// started is never failed.
/// </summary>
internal static class SharedApprovalCheck
{
    /// <summary>Returns the reason why the wait can't start. Otherwise, reserves the name for it and returns null.</summary>
    public static TaskFailure? TryReserve(WorkflowCells cells, TaskDefinition wait, int generation, string name)
    {
        if (!NeedsOwnName(cells, wait, name) || cells.Mailbox is not { Method: null } mailbox) return null;
        var holders = HoldersOf(mailbox.Run!.Cache.Approvals ??= BuildIndex(mailbox), name);
        var isLaterRound = wait.Flow.Until is not null && generation > Generations.LastRetry(cells, wait.Index, generation);
        if (!isLaterRound && FindRival(cells, wait, name, holders) is var (other, task) && !IsSharedByOldDocument(cells, other))
        {
            var message = $"This approval waits for '{DocumentPath.Shorten(name)}', as another task of this run does "
                + $"('{other.PathOf(task)}'), so one signal would answer both. Remove repeated items, or give each approval its own event, "
                + "with a name such as 'approval-$INDEX', or in a typed flow with 'by: x => x.Id'.";
            return new TaskFailure(FlowCodes.SharedApproval, message, Retryable: false);
        }

        holders.Add((cells.Id, wait.Index));
        return null;
    }

    /// <summary>
    /// Returns the timestamp of the last signal that an approval must pass over because it has answered another one, or 0. In a new round
    /// or try, a name such as <c>approval-$INDEX</c> can belong to a different item, whose wait has used no signal itself.
    /// </summary>
    public static ulong LastSpentTimestamp(WorkflowCells cells, TaskDefinition wait, string name) =>
        WaitTerms.IsApproval(wait, name) && WaitTerms.FilterOf(wait) is null && IsRepeated(cells) && !IsSharedByOldDocument(cells, cells)
            ? EventMatcher.LastUsedTimestamp(cells.Mailbox!, name)
            : 0;

    /// <summary>Records a wait that has started, possibly on the other side of a partition.</summary>
    public static void OnListening(WorkflowCells cells, TaskDefinition wait, string name)
    {
        if (cells.Mailbox!.Run!.Cache.Approvals is { } index && NeedsOwnName(cells, wait, name))
            HoldersOf(index, name).Add((cells.Id, wait.Index));
    }

    // A condition that reads more than the payload, such as `$OUTPUT[w].id == $ITEM`, lets each wait pick its own signal.
    private static bool NeedsOwnName(WorkflowCells cells, TaskDefinition wait, string name) => WaitTerms.IsApproval(wait, name)
        && (WaitTerms.FilterOf(wait) is null
            || Expression.Parse(wait.Flow.Until!, out _)?.Variables.All(read => read.Task == cells.Definition!.WrittenIdOf(wait.Index))
                == true);

    private static SortedSet<(WorkflowId Workflow, int Task)> HoldersOf(
        Dictionary<string, SortedSet<(WorkflowId Workflow, int Task)>> index, string name) =>
        index.GetValueOrDefault(name) ?? (index[name] = []);

    private static Dictionary<string, SortedSet<(WorkflowId Workflow, int Task)>> BuildIndex(WorkflowCells mailbox)
    {
        var index = new Dictionary<string, SortedSet<(WorkflowId Workflow, int Task)>>(StringComparer.Ordinal);
        foreach (var cells in mailbox.Tree())
        {
            mailbox.OwningBucket!.Budget.Spend((long)cells.Definition!.Tasks.Count * TurnBudget.ItemCost);
            foreach (var task in cells.Definition.Tasks)
            {
                if (NameHeldBy(cells, task) is { } name && NeedsOwnName(cells, task, name))
                    HoldersOf(index, name).Add((cells.Id, task.Index));
            }
        }

        return index;
    }

    // A wait that has failed or was cancelled has approved nothing, so its name is free again.
    private static string? NameHeldBy(WorkflowCells cells, TaskDefinition task) => task.Tool == ControlTools.Wait
        && cells.StatusOf(task.Index) is { State: TaskState.Running or TaskState.RetryWait or TaskState.Succeeded } status
            ? EventMatcher.NameOf(cells, task, status)
            : null;

    // Removes the outdated entries that it passes, so that each is examined only once.
    private static (WorkflowCells Cells, int Task)? FindRival(
        WorkflowCells cells, TaskDefinition wait, string name, SortedSet<(WorkflowId Workflow, int Task)> holders)
    {
        (WorkflowCells, int)? rival = null;
        var outdated = new List<(WorkflowId, int)>();
        foreach (var (id, task) in holders)
        {
            if (cells.FindRelative(id) is not { } other || !IsCurrent(other, cells.Mailbox!)
                || NameHeldBy(other, other.Definition!.Tasks[task]) != name)
            {
                outdated.Add((id, task));
            }
            else if ((other != cells || task != wait.Index) && !SelectOtherPayloads(wait, other.Definition.Tasks[task]))
            {
                rival = (other, task);
                break;
            }
        }

        foreach (var entry in outdated) holders.Remove(entry);
        return rival;
    }

    // Returns false for a child of an earlier round or try, after which the same wait needs a newer signal.
    private static bool IsCurrent(WorkflowCells cells, WorkflowCells mailbox) => cells == mailbox
        || (cells.Parent is { } parent && parent.ChildIdOf(cells.Lineage!.Task) == cells.Id && IsCurrent(parent, mailbox));

    private static bool IsRepeated(WorkflowCells cells) =>
        cells != cells.Mailbox && cells.Parent is { } parent && (cells.Lineage!.Round > 0 || IsRepeated(parent));

    private static bool SelectOtherPayloads(TaskDefinition wait, TaskDefinition other) =>
        WaitTerms.FilterOf(wait) is { } filter && WaitTerms.FilterOf(other) is { } otherFilter && filter != otherFilter;

    // A document that visibly shares an event can only have been stored before such documents were rejected, so it keeps its meaning.
    private static bool IsSharedByOldDocument(WorkflowCells cells, WorkflowCells other) =>
        DocumentOf(cells) is var document && document == DocumentOf(other)
        && (document.Run!.Cache.SharesEvents ??= WorkflowMistakes.OfWaits(document.Definition!).Any());

    // Returns the submitted, called or returned workflow in whose document this workflow is written.
    private static WorkflowCells DocumentOf(WorkflowCells cells) =>
        cells != cells.Mailbox && cells.Parent is { } parent && parent.Definition!.Tasks[cells.Lineage!.Task].Flow.Body is not null
            ? DocumentOf(parent)
            : cells;
}
