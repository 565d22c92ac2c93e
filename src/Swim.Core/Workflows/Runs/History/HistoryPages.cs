using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Refers to one entry of a workflow's history by its cell. A cell can yield two entries, the start of an attempt and its outcome.
/// </summary>
internal readonly record struct HistoryEntryRef(HlcTimestamp Timestamp, CellKey Cell, bool IsStart);

/// <summary>
/// Serves <c>HistoryCommand</c>, which returns the history of a workflow and its children page by page. The history isn't stored. It is
/// derived by sorting the cells by timestamp, so replicas with equal cells return the same history.
/// </summary>
internal static class HistoryPages
{
    // Keeps a page below the 4 MiB that a default gRPC client accepts.
    private const int CharactersMax = 1_000_000;

    public static Reply Of(WorkflowCells cells, HistoryCommand command)
    {
        var page = PageOf(cells, command) with { WithSignals = command.WithSignals };
        var isEmpty = page.Entries.Count == 0 && command.After == default;
        if (!isEmpty || command.Task.Length == 0) return page;
        var search = new TaskSearch(cells, command.Task);
        return search.Match is null ? search.ToRejection() : page;
    }

    private static HistoryShown PageOf(WorkflowCells cells, HistoryCommand command)
    {
        var (entries, characters) = (new List<HistoryEntry>(), 0);
        foreach (var entryRef in SortedEntriesOf(cells).SkipWhile(entryRef => entryRef.Timestamp <= command.After))
        {
            var isFull = entries.Count >= command.Limit || characters > CharactersMax;

            // The next page starts after a timestamp, so entries with equal timestamps must stay on one page.
            if (isFull && entryRef.Timestamp != entries.LastOrDefault()?.Timestamp) return new HistoryShown(entries, HasMore: true);
            if (EntryOf(cells, entryRef) is not { } entry || !Matches(entry, command.Task)) continue;
            if (command.WithSignals && UnreceivedSignalOf(cells, entryRef.Cell) is { } signal)
                entry = entry with { SignalName = signal.Name, SignalJson = signal.Payload };
            entries.Add(entry);
            characters += entry.Text.Length + entry.Task.Length + entry.SignalJson.Length;
        }

        if (!cells.IsOpen && command.Task.Length == 0 && entries is [.., var last])
            entries.Add(new HistoryEntry(last.Timestamp, HistoryKind.Ended, EnumName.Of(cells.Run!.Outcome)));
        return new HistoryShown(entries, HasMore: false);
    }

    private static HistoryEntry? EntryOf(WorkflowCells workflow, HistoryEntryRef entryRef) =>
        workflow.FindRelative(entryRef.Cell.Workflow) is { } cells && cells.Find(entryRef.Cell.Kind, entryRef.Cell.Subkey) is { } cell
            ? new CellHistory(cells, cell).ToEntry(entryRef.IsStart)
            : null;

    private static EventValue? UnreceivedSignalOf(WorkflowCells workflow, CellKey key) =>
        key.Kind == CellKind.Event && key.Workflow == workflow.Id && workflow.Method?.Journal.Inbox.IsUnreceived(key.Subkey) == true
            ? CellPayloads.Read(workflow.Find(key.Kind, key.Subkey)!, EventValue.Read)
            : null;

    private static bool Matches(HistoryEntry entry, string task) =>
        task.Length == 0 || $"/{entry.Task}/".Contains($"/{task}/", StringComparison.Ordinal);

    private static HistoryEntryRef[] SortedEntriesOf(WorkflowCells workflow)
    {
        // This includes the children of earlier rounds, and children that were superseded.
        var tree = workflow.OwningBucket!.Workflows.Where(cells => IsWithin(cells, workflow) && cells.Definition is not null).ToList();
        var (cache, version) = (workflow.Run!.Cache, tree.Max(static cells => cells.Version));
        if (cache.History.Version == version) return cache.History.Entries;
        var entryRefs = tree.SelectMany(static cells => cells.All.SelectMany(cell => new CellHistory(cells, cell).EntryRefs()));
        return (cache.History = (version, [.. entryRefs.OrderBy(static entryRef => entryRef.Timestamp)])).Entries;
    }

    private static bool IsWithin(WorkflowCells? cells, WorkflowCells workflow) =>
        cells == workflow || (cells?.Lineage?.Root == (workflow.Lineage?.Root ?? workflow.Id) && IsWithin(cells.Parent, workflow));
}
