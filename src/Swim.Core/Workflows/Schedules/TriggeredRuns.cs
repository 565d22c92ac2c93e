using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Records a schedule's manually triggered runs that count for its overlap policy. A schedule's cells (units of replicated state) stay for
/// as long as the schedule exists. So instead of adding a cell for each run, the runs share a fixed number of cells, called registers. A
/// free register holds the default ID. See docs/internals/execution.md.
/// </summary>
internal static class TriggeredRuns
{
    /// <summary>The number of runs that can count at a time. A further run replaces the oldest.</summary>
    public const int Max = 16;

    // A run is recorded before it is submitted. If it doesn't exist after this time, it was rejected or has been deleted.
    private const long InFlightMs = 60_000;

    public static IEnumerable<WorkflowId> Of(WorkflowCells schedule) => OccupiedCells(schedule).Select(RunIn);

    public static void Add(RunWriter writes, WorkflowCells schedule, WorkflowId run)
    {
        var occupied = OccupiedCells(schedule).ToList();
        if (occupied.Exists(cell => RunIn(cell) == run)) return;

        // The search for a free register starts at a position that depends on the run, so that two owners rarely choose the same one for
        // different runs.
        var free = Enumerable.Range(0, Max).Select(step => new Subkey(((run.Place % Max) + (ulong)step) % Max))
            .Where(register => !occupied.Exists(cell => cell.Key.Subkey == register)).ToList();
        Write(writes, schedule, free.Count > 0 ? free[0] : occupied.MinBy(static cell => cell.Timestamp.Value)!.Key.Subkey, run);
    }

    /// <summary>Returns true if the run was recorded so recently that its submission may not have arrived yet.</summary>
    public static bool MayBeInFlight(TurnContext turn, WorkflowCells schedule, WorkflowId run) =>
        OccupiedCells(schedule).Any(cell => RunIn(cell) == run && turn.Now.WallMs - cell.Timestamp.PhysicalMs < InFlightMs);

    public static void Remove(RunWriter writes, WorkflowCells schedule, Predicate<WorkflowId> shouldRemove)
    {
        foreach (var cell in OccupiedCells(schedule).Where(cell => shouldRemove(RunIn(cell))).ToList())
            Write(writes, schedule, cell.Key.Subkey, default);
    }

    private static IEnumerable<Cell> OccupiedCells(WorkflowCells schedule) =>
        schedule.OfKind(CellKind.TriggeredRun).Take(Max).Where(static cell => RunIn(cell) != default);

    private static WorkflowId RunIn(Cell cell) => CellPayloads.Read(cell, static (ref from) => from.ReadId());

    private static void Write(RunWriter writes, WorkflowCells schedule, Subkey register, WorkflowId run) =>
        writes.Write(new CellKey(schedule.Id, CellKind.TriggeredRun, register), CellPayloads.Write((ref to) => to.WriteId(run)));
}
