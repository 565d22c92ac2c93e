using Swim.Core.Cells;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Schedules;

/// <summary>
/// Records a schedule's manually triggered runs that count for its overlap policy. Cells stay as long as the schedule, so instead of adding
/// a cell for each run, the runs share a fixed number of registers. See docs/internals/execution.md.
/// </summary>
internal static class TriggeredRuns
{
    /// <summary>The number of runs that can count at a time. A further run replaces the oldest.</summary>
    public const int Max = 16;

    // A run is recorded before it is submitted. If it doesn't exist after this time, it was rejected or has been deleted.
    private const long OnItsWayMs = 60_000;

    public static IEnumerable<WorkflowId> Of(WorkflowCells schedule) => Taken(schedule).Select(RunIn);

    public static void Add(RunWriter writes, WorkflowCells schedule, WorkflowId run)
    {
        var taken = Taken(schedule).ToList();
        if (taken.Exists(cell => RunIn(cell) == run)) return;

        // The search for a free register starts at a position that depends on the run, so that two owners rarely choose the same one for
        // different runs.
        var free = Enumerable.Range(0, Max).Select(step => new Subkey(((run.Place % Max) + (ulong)step) % Max))
            .Where(place => !taken.Exists(cell => cell.Key.Subkey == place)).ToList();
        Write(writes, schedule, free.Count > 0 ? free[0] : taken.MinBy(static cell => cell.Timestamp.Value)!.Key.Subkey, run);
    }

    /// <summary>Returns true if the run was recorded so recently that its submission may not have arrived yet.</summary>
    public static bool MayBeOnItsWay(ReplicaCall call, WorkflowCells schedule, WorkflowId run) =>
        Taken(schedule).Any(cell => RunIn(cell) == run && call.Now.WallMs - cell.Timestamp.PhysicalMs < OnItsWayMs);

    public static void Remove(RunWriter writes, WorkflowCells schedule, Predicate<WorkflowId> isOver)
    {
        foreach (var cell in Taken(schedule).Where(cell => isOver(RunIn(cell))).ToList()) Write(writes, schedule, cell.Key.Subkey, default);
    }

    private static IEnumerable<Cell> Taken(WorkflowCells schedule) =>
        schedule.OfKind(CellKind.TriggeredRun).Take(Max).Where(static cell => RunIn(cell) != default);

    private static WorkflowId RunIn(Cell cell) => CellPayloads.Read(cell, static (ref from) => from.ReadId());

    private static void Write(RunWriter writes, WorkflowCells schedule, Subkey place, WorkflowId run) =>
        writes.Write(new CellKey(schedule.Id, CellKind.TriggeredRun, place), CellPayloads.Write((ref to) => to.WriteId(run)));
}
