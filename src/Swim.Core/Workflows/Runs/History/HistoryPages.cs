using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs.Control;

namespace Swim.Core.Runs.History;

/// <summary>
/// Refers to one entry of a workflow's history by its cell. A cell can yield two entries, the start of an attempt and its outcome.
/// </summary>
internal readonly record struct HistoryMark(HlcTimestamp Timestamp, CellKey Cell, bool IsStart);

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
        var page = PageOf(cells, command);
        var isEmpty = page.Entries.Count == 0 && command.After == default;
        if (!isEmpty || command.Task.Length == 0) return page;
        var search = new TaskSearch(cells, command.Task);
        return search.Only is null ? search.Refusal() : page;
    }

    private static HistoryShown PageOf(WorkflowCells cells, HistoryCommand command)
    {
        var (entries, characters) = (new List<HistoryEntry>(), 0);
        foreach (var mark in MarksOf(cells).SkipWhile(mark => mark.Timestamp <= command.After))
        {
            var isFull = entries.Count >= command.Limit || characters > CharactersMax;

            // The next page starts after a timestamp, so entries with equal timestamps must stay on one page.
            if (isFull && mark.Timestamp != entries.LastOrDefault()?.Timestamp) return new HistoryShown(entries, HasMore: true);
            if (EntryOf(cells, mark) is not { } entry || !Matches(entry, command.Task)) continue;
            entries.Add(entry);
            characters += entry.Text.Length + entry.Task.Length;
        }

        if (!cells.IsOpen && command.Task.Length == 0 && entries is [.., var last])
            entries.Add(new HistoryEntry(last.Timestamp, HistoryKind.Ended, EnumName.Of(cells.Run!.Outcome)));
        return new HistoryShown(entries, HasMore: false);
    }

    private static HistoryEntry? EntryOf(WorkflowCells top, HistoryMark mark) =>
        top.Relative(mark.Cell.Workflow) is { } cells && cells.Find(mark.Cell.Kind, mark.Cell.Subkey) is { } cell
            ? new CellStory(cells, cell).Tell(mark.IsStart)
            : null;

    private static bool Matches(HistoryEntry entry, string task) =>
        task.Length == 0 || $"/{entry.Task}/".Contains($"/{task}/", StringComparison.Ordinal);

    private static HistoryMark[] MarksOf(WorkflowCells top)
    {
        // This includes the children of earlier rounds, and children that were superseded.
        var tree = top.Home!.Workflows.Where(cells => IsWithin(cells, top) && cells.Definition is not null).ToList();
        var (memory, version) = (top.Run!.Memory, tree.Max(static cells => cells.Version));
        if (memory.History.Version == version) return memory.History.Marks;
        var marks = tree.SelectMany(static cells => cells.All.SelectMany(cell => new CellStory(cells, cell).Marks()));
        return (memory.History = (version, [.. marks.OrderBy(static mark => mark.Timestamp)])).Marks;
    }

    private static bool IsWithin(WorkflowCells? cells, WorkflowCells top) =>
        cells == top || (cells?.Lineage?.Root == (top.Lineage?.Root ?? top.Id) && IsWithin(cells.Parent, top));
}
