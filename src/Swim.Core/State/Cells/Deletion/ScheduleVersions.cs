using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>Tells the current version of a schedule from what it has replaced. Design: docs/internals/execution.md.</summary>
internal static class ScheduleVersions
{
    public static bool IsSchedule(WorkflowId id) => id.Content == ScheduleCommand.Content;

    /// <summary>True for the cell that a save or a deletion writes.</summary>
    public static bool IsVersion(Cell cell) =>
        cell.Key is { Kind: CellKind.Schedule } key && key.Subkey == default && IsSchedule(key.Workflow);

    public static Cell? CurrentOf(WorkflowCells? cells) =>
        cells is not null && IsSchedule(cells.Id) ? cells.Find(CellKind.Schedule, default) : null;

    public static bool IsDeletion(Cell version) => version.Payload.Span.SequenceEqual(CellPayloads.Empty);

    public static bool Exists(WorkflowCells? cells) => CurrentOf(cells) is { } version && !IsDeletion(version);

    /// <summary>When a workflow was submitted, or a schedule last saved or deleted. Collection goes by this time.</summary>
    public static HlcTimestamp SavedAt(WorkflowCells cells) => CurrentOf(cells)?.Timestamp ?? cells.Created;

    /// <summary>True for a chunk that only earlier versions use. A newer chunk may belong to a version that is still on its way.</summary>
    public static bool IsObsolete(Cell chunk, Cell? version)
    {
        if (version is null || chunk.Timestamp >= version.Timestamp) return false;
        var first = chunk.Key.Subkey with { C = 0 };
        var stored = CellPayloads.Read(version, StoredSchedule.Read);
        return first != stored?.Definition.KeyOf(0) && first != stored?.Input.KeyOf(0);
    }
}
