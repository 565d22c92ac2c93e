using Swim.Core.Cells;
using Swim.Core.Runs;
using Swim.Core.Runs.Journals;

namespace Swim.Core.Backups;

/// <summary>
/// Removes the waiting successors that a restored chain hasn't linked to, which a backup's second pass copies. The chain continues from an
/// earlier run and writes its own successors, so these would fork it or never start. Their signals move to that earlier run.
/// Design: docs/internals/backups.md.
/// </summary>
internal static class LateSuccessors
{
    /// <summary>Must be called after all of the bucket's pages have been merged.</summary>
    public static void Remove(Bucket bucket)
    {
        // The second pass copies no release, so only a successor that still waits can be late.
        var chainsWithWaitingRun = bucket.Workflows.Where(IsWaiting).Select(static run => run.FirstRunId).ToHashSet();
        if (chainsWithWaitingRun.Count == 0) return;
        var chains = bucket.Workflows.Where(run => chainsWithWaitingRun.Contains(run.FirstRunId) && run.IsOpen)
            .ToLookup(static run => run.FirstRunId);
        foreach (var chain in chains)
        {
            if (FindCurrent([.. chain.OrderBy(static run => run.RunNumber)]) is not { } current) continue;
            var lateRuns = chain.Where(run => IsWaiting(run) && run.RunNumber > current.RunNumber);
            foreach (var late in lateRuns) MoveSignalsAndRemove(late, current);
        }
    }

    private static bool IsWaiting(WorkflowCells run) => run is { IsSuccessor: true, AwaitsParent: true };

    // If no open run has started, the first pass saw a finished run. Its successor was about to start, or came from a later retry.
    private static WorkflowCells? FindCurrent(List<WorkflowCells> openRuns)
    {
        var run = openRuns.FindLast(static run => !IsWaiting(run)) ?? openRuns[0];
        return run.NextRun is { } link ? openRuns.Find(next => next.Id == link.Id) : run;
    }

    // A handover's copy of a signal keeps its key, so it isn't added twice.
    private static void MoveSignalsAndRemove(WorkflowCells late, WorkflowCells current)
    {
        var bucket = late.Home!;
        foreach (var signal in late.OfKind(CellKind.Event).Where(cell => current.Find(CellKind.Event, cell.Key.Subkey) is null).ToList())
        {
            var key = new CellKey(current.Id, CellKind.Event, signal.Key.Subkey);
            bucket.Merge(new Cell(key, signal.Timestamp, signal.Node, signal.Dot, signal.PayloadBytes));
        }

        bucket.Take(late.Id);
    }
}
