using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Distinguishes the current version of a schedule from the versions that it has replaced, so that their chunks (the cells that hold the
/// parts of a large definition or input) can be purged. A schedule is stored like a workflow, and each save or deletion overwrites its one
/// <c>Schedule</c> cell. See docs/internals/execution.md.
/// </summary>
internal static class ScheduleVersions
{
    /// <summary>Returns true for a schedule's ID, whose second half is a fixed value.</summary>
    public static bool IsSchedule(WorkflowId id) => id.Content == ScheduleCommand.IdContent;

    /// <summary>Returns true for the cell that saving or deleting a schedule writes.</summary>
    public static bool IsVersion(Cell cell) =>
        cell.Key is { Kind: CellKind.Schedule } key && key.Subkey == default && IsSchedule(key.Workflow);

    public static Cell? CurrentOf(WorkflowCells? cells) =>
        cells is not null && IsSchedule(cells.Id) ? cells.Find(CellKind.Schedule, default) : null;

    public static bool IsDeletion(Cell version) => version.Payload.Span.SequenceEqual(CellPayloads.Empty);

    public static bool Exists(WorkflowCells? cells) => CurrentOf(cells) is { } version && !IsDeletion(version);

    /// <summary>
    /// Returns when a workflow was submitted, or when a schedule was last saved or deleted. Garbage collection uses this time.
    /// </summary>
    public static HlcTimestamp SavedAt(WorkflowCells cells) => CurrentOf(cells)?.Timestamp ?? cells.Created;

    /// <summary>
    /// Returns true for a chunk that only earlier versions use. A chunk that is newer than the current version is kept, because it may
    /// belong to a version that hasn't arrived yet.
    /// </summary>
    public static bool IsObsolete(Cell chunk, Cell? version)
    {
        if (version is null || chunk.Timestamp >= version.Timestamp) return false;

        // A chunk's subkey is the hash of the whole value, followed by the chunk's index in `C`.
        var firstChunkKey = chunk.Key.Subkey with { C = 0 };
        var schedule = CellPayloads.Read(version, StoredSchedule.Read);
        return firstChunkKey != schedule?.Definition.KeyOf(0) && firstChunkKey != schedule?.Input.KeyOf(0);
    }
}
