using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Evidence;

namespace Swim.Simulation.Checkers.Schedules;

/// <summary>In the end, each owner holds all of a schedule's last version, and no chunk of an earlier one.</summary>
internal sealed class OnlyLastVersionStaysChecker(IReadOnlyList<WorkflowId> schedules, bool expectsCollection) : IChecker
{
    public string Name => "OnlyLastVersionStays";

    public bool IsEventual => true;

    /// <summary>A version is stored with all its chunks, so it overwrites the older ones.</summary>
    public static bool IsOverwritten(Cell cell, Cell? version) => cell.Key.Kind == CellKind.Chunk && cell.Timestamp < version?.Timestamp;

    public string? FindViolation(Simulator cluster) => (
        from id in schedules
        from owner in cluster.Owners.Of(id)
        where owner.IsUp
        let cells = Owners.Cells(owner, id)
        let wrong = CheckVersion(cluster, id, cells) ?? CheckFreed(cluster, cells)
        where wrong is not null
        select $"n{owner.Index} {wrong} of schedule {id}").FirstOrDefault();

    private static string? CheckVersion(Simulator cluster, WorkflowId id, WorkflowCells? cells)
    {
        var writes = cluster.Evidence.Writes.Of(id).ToList();
        var versions = writes.Where(static write => write.Kind == CellKind.Schedule).Select(static write => write.Cell);
        if (versions.MaxBy(static cell => (cell.Timestamp, cell.Node)) is not { } last) return null;
        var held = StoredSchedule.Of(cells);
        var isRight = CellPayloads.Read(last, StoredSchedule.Read) is { } saved
            ? held?.Input.Fingerprint == saved.Input.Fingerprint && cells!.BytesOf(saved.Input) is not null
            : held is null;
        var isExcused = !isRight && (writes.Exists(write => cluster.Evidence.ExcusesRestamped(write.Cell))
            || (writes.Exists(static write => write.IsLost) && cluster.Excuses.Use(Excuse.AllCopiesLost, id)));
        return isRight || isExcused || IsOfOtherCluster(cluster, writes, cells) ? null : $"lacks the last change, {last.Timestamp},";
    }

    // One cluster had collected its deleted schedule before it merged with another, which wrote the remaining version.
    private static bool IsOfOtherCluster(Simulator cluster, List<TrackedWrite> writes, WorkflowCells? cells) =>
        cells?.Find(CellKind.Schedule, default) is { } version
        && cluster.Evidence.Writes.Of(SystemCells.Id).FirstOrDefault(static write => write.Kind == CellKind.ClustersJoined) is { } merge
        && writes.Exists(write => write.Kind == CellKind.Tombstone && write.At < merge.At
            && !write.Owners.Contains(cluster.World.IndexOf(version.Node)))
        && cluster.Excuses.Use(Excuse.DeletedBeforeMerge, cells.Id);

    private string? CheckFreed(Simulator cluster, WorkflowCells? cells)
    {
        if (cells is null) return null;
        if (expectsCollection && StoredSchedule.Of(cells) is null) return "keeps the remains";
        var version = cells.Find(CellKind.Schedule, default);
        var hasOldChunk = cells.All.Any(cell => IsOverwritten(cell, version) && !cluster.Evidence.ExcusesRestamped(cell));
        return hasOldChunk ? "keeps an old chunk" : null;
    }
}
