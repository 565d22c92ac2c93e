using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning;
using Swim.Core.Replication;

namespace Swim.Core.Schedules;

/// <summary>
/// Where a schedule's progress stands. In a merge, the side that is behind may have written the register last. So an owner that may have a
/// rival also writes a copy under its rank, and the furthest of all counts. Design: docs/internals/execution.md.
/// </summary>
internal static class ProgressCells
{
    /// <summary>Copies count only for ticks between the two times, and for the backfill with that stamp.</summary>
    public static ScheduleProgress Read(WorkflowCells cells, long sinceMs, long untilMs, ulong? backfill)
    {
        var furthest = default(ScheduleProgress);
        foreach (var cell in cells.OfKind(CellKind.ScheduleProgress))
        {
            var one = CellPayloads.Read(cell, ScheduleProgress.Read);
            if (cell.Key.Subkey == default) furthest = one;
            if (one.TickMs > Math.Max(sinceMs, furthest.TickMs) && one.TickMs <= untilMs)
                furthest = one with { Backfill = furthest.Backfill, BackfilledMs = furthest.BackfilledMs };
            if (one.Backfill == backfill && (furthest.Backfill != backfill || one.BackfilledMs > furthest.BackfilledMs))
                furthest = furthest with { Backfill = one.Backfill, BackfilledMs = one.BackfilledMs };
        }

        return furthest;
    }

    /// <summary>A backfill always has a copy: it can go far before a partition is noticed.</summary>
    public static void Write(ReplicaCall call, RunWriter writes, WorkflowCells cells, ScheduleProgress progress, bool isBackfill)
    {
        var (key, payload) = (new CellKey(cells.Id, CellKind.ScheduleProgress, default), CellPayloads.Write(progress.Write));
        writes.Write(key, payload);
        var homes = call.Placement.Map.HomeOwners(cells.Bucket);
        if (!isBackfill && homes.SequenceEqual(call.Placement.ActingOwners(cells.Bucket))) return;

        // Stand-ins share the first copy.
        writes.Write(key with { Subkey = new Subkey((ulong)(homes.IndexOf(call.Self) + 2)) }, payload);
    }
}
