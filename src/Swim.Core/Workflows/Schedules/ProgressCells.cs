using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Reads and writes a schedule's progress: its last handled occurrence, and how far a backfill (a request to run past occurrences) has
/// come. The progress is a last-writer-wins register, so after a partition the side that is behind could win, and occurrences would repeat.
/// A node that may be in a partition therefore also writes a copy of its own, and readers take the furthest of all. See
/// docs/internals/execution.md.
/// </summary>
internal static class ProgressCells
{
    /// <summary>
    /// Returns the furthest progress. A copy's last occurrence counts only if it is after <c>sinceMs</c> and not after <c>untilMs</c>. A
    /// copy's backfill position counts only if it belongs to the current backfill, which <c>backfill</c> identifies by its timestamp.
    /// </summary>
    public static ScheduleProgress Read(WorkflowCells cells, long sinceMs, long untilMs, ulong? backfill)
    {
        var furthest = default(ScheduleProgress);
        foreach (var cell in cells.OfKind(CellKind.ScheduleProgress))
        {
            var progress = CellPayloads.Read(cell, ScheduleProgress.Read);

            // The main register has the default subkey and comes first. The copies can only advance it.
            if (cell.Key.Subkey == default) furthest = progress;
            if (progress.TickMs > Math.Max(sinceMs, furthest.TickMs) && progress.TickMs <= untilMs)
                furthest = progress with { Backfill = furthest.Backfill, BackfilledMs = furthest.BackfilledMs };
            if (progress.Backfill == backfill && (furthest.Backfill != backfill || progress.BackfilledMs > furthest.BackfilledMs))
                furthest = furthest with { Backfill = progress.Backfill, BackfilledMs = progress.BackfilledMs };
        }

        return furthest;
    }

    /// <summary>
    /// Writes the progress. It also writes a copy if the nodes that currently store the schedule differ from its home owners (the nodes
    /// assigned to it), which may indicate a partition. A backfill always writes a copy, because it can get far before a partition is
    /// noticed.
    /// </summary>
    public static void Write(TurnContext turn, RunWriter writes, WorkflowCells cells, ScheduleProgress progress, bool isBackfill)
    {
        var (key, payload) = (new CellKey(cells.Id, CellKind.ScheduleProgress, default), CellPayloads.Write(progress.Write));
        writes.Write(key, payload);
        var homeOwners = turn.Placement.Map.HomeOwners(cells.Bucket);
        if (!isBackfill && homeOwners.SequenceEqual(turn.Placement.ActingOwners(cells.Bucket))) return;

        // Each home owner has its own copy, with subkeys from 2 on. Stand-ins, which replace unavailable owners, have the index -1 and so
        // share subkey 1.
        writes.Write(key with { Subkey = new Subkey((ulong)(homeOwners.IndexOf(turn.Self) + 2)) }, payload);
    }
}
