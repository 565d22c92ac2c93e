using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Selects the cells that the second pass of a backup adds: the submissions, saved schedules and signals that were written since the backup
/// began. Their results are left out, because a result could show a handler as finished while the backup is missing a job that the handler
/// submitted.
/// </summary>
internal static class SecondPassFilter
{
    /// <summary>
    /// Returns true if a history file may contain such cells. For finished workflows, the finish times suffice, because a workflow
    /// finishes after its submission and its signals.
    /// </summary>
    public static bool MayBeIn(HistoryFile file, long sinceMs) => file.Table is not { } table
        || table.Tickets?.LastWriteMs >= sinceMs
        || table.Sections[(int)SectionKind.Succeeded].LastFinishedMs >= sinceMs
        || table.Sections[(int)SectionKind.Unsuccessful].LastFinishedMs >= sinceMs;

    /// <summary>Filters a sequence that is sorted by key and contains whole workflows.</summary>
    public static IEnumerable<Cell> Filter(IEnumerable<Cell> cells, long sinceMs) =>
        GroupByWorkflow(cells).SelectMany(workflow => FilterWorkflow(workflow, sinceMs));

    /// <summary>
    /// Returns the keys of the cells that <see cref="Filter"/> selects, without keeping a workflow's tasks or values in memory.
    /// </summary>
    public static HashSet<CellKey> KeysOf(IEnumerable<Cell> cells, long sinceMs)
    {
        var outline = cells.Where(cell => IsSubmissionCell(cell) || cell.Key.Kind is CellKind.Chunk or CellKind.Event or CellKind.Lineage)
            .Select(cell => IsSubmissionCell(cell) ? cell : new Cell(cell.Key, cell.Timestamp, cell.Node, cell.Dot, Array.Empty<byte>()));
        return [.. Filter(outline, sinceMs).Select(static cell => cell.Key)];
    }

    private static bool IsSubmissionCell(Cell cell) =>
        cell.Key.Kind is CellKind.Definition or CellKind.Plan or CellKind.RunZone or CellKind.Submitter or CellKind.Trace;

    // The cells are sorted by key, so only one workflow is in memory at a time.
    private static IEnumerable<List<Cell>> GroupByWorkflow(IEnumerable<Cell> cells)
    {
        var workflow = new List<Cell>();
        foreach (var cell in cells)
        {
            if (workflow.Count > 0 && workflow[0].Key.Workflow != cell.Key.Workflow)
            {
                yield return workflow;
                workflow = [];
            }

            workflow.Add(cell);
        }

        if (workflow.Count > 0) yield return workflow;
    }

    // A top-level workflow or schedule that was submitted since then is copied. Of any other workflow, only the new signals (events) are.
    private static IEnumerable<Cell> FilterWorkflow(List<Cell> cells, long sinceMs)
    {
        var events = cells.Where(cell => cell.Key.Kind == CellKind.Event && cell.Timestamp.PhysicalMs >= sinceMs);
        var definition = cells.Find(static cell => cell.Key.Kind == CellKind.Definition);
        var isChild = cells.Exists(static cell => cell.Key.Kind == CellKind.Lineage);
        var savedSchedule = cells.Find(static cell => ScheduleVersions.IsVersion(cell) && !ScheduleVersions.IsDeletion(cell));
        if (definition is null || (savedSchedule ?? definition).Timestamp.PhysicalMs < sinceMs || isChild) return events;
        return ScheduleClock.IsSchedule(definition.Key.Workflow)
            ? cells.Where(static cell => cell.Key.Kind is not (CellKind.ScheduleProgress or CellKind.TriggeredRun or CellKind.LastRun))
            : SubmissionCellsOf(cells, definition).Concat(events);
    }

    private static IEnumerable<Cell> SubmissionCellsOf(List<Cell> cells, Cell definition)
    {
        var submitted = CellPayloads.Definition(definition);
        var plans = cells.Where(static cell => cell.Key.Kind == CellKind.Plan).Select(CellPayloads.Plan);
        Blob[] blobs = [submitted.Definition, submitted.Input, .. plans];
        var chunks = blobs.SelectMany(static blob => Enumerable.Range(0, blob.ChunkCount).Select(blob.KeyOf)).ToHashSet();
        return cells.Where(cell => IsSubmissionCell(cell) || (cell.Key.Kind == CellKind.Chunk && chunks.Contains(cell.Key.Subkey)));
    }
}
