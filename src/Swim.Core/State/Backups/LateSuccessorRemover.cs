using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Repairs chains of workflow method runs during a restore. In a chain, each run continues as a new run, its successor, which waits until
/// its predecessor releases it. A backup's second pass copies recent submissions without their results, so it can copy "late" successors
/// that the restored chain hasn't reached yet. The chain resumes from an earlier run and creates its own successors, so the copies would
/// fork it or never start. This class removes them, and moves their signals to that earlier run. See docs/internals/backups.md.
/// </summary>
internal static class LateSuccessorRemover
{
    /// <summary>
    /// Removes a bucket's late successors, and passes each to <paramref name="onRemoved"/> together with the run that now has its signals.
    /// Call this method only after all of the bucket's pages have been merged.
    /// </summary>
    public static void Remove(Bucket bucket, Action<WorkflowId, WorkflowId>? onRemoved = null)
    {
        // The second pass doesn't copy the cell that releases a successor, so only a successor that is still waiting can be late.
        var chainsWithWaitingRun = bucket.Workflows.Where(IsWaiting).Select(static run => run.FirstRunId).ToHashSet();
        if (chainsWithWaitingRun.Count == 0) return;
        var chains = bucket.Workflows.Where(run => chainsWithWaitingRun.Contains(run.FirstRunId) && run.IsOpen)
            .ToLookup(static run => run.FirstRunId);
        foreach (var chain in chains)
        {
            if (FindCurrent([.. chain.OrderBy(static run => run.RunNumber)]) is not { } current) continue;
            var lateRuns = chain.Where(run => IsWaiting(run) && run.RunNumber > current.RunNumber);
            foreach (var late in lateRuns)
            {
                MoveSignalsAndRemove(late, current);
                onRemoved?.Invoke(late.Id, current.Id);
            }
        }
    }

    /// <summary>Returns the placement hashes of the keys whose dormant runs must be awake before <see cref="Remove"/> is called.</summary>
    public static List<ulong> KeysIn(Bucket bucket) => [.. bucket.Workflows.Where(IsWaiting).Select(static run => run.KeyPlace)];

    private static bool IsWaiting(WorkflowCells run) => run is { IsSuccessor: true, AwaitsParent: true };

    // Returns the run from which the chain resumes. Normally that is the last run that has started, or the successor that it has already
    // linked to. If all runs are waiting, the first pass saw their predecessor as finished, and the chain resumes from the first of them.
    private static WorkflowCells? FindCurrent(List<WorkflowCells> openRuns)
    {
        var run = openRuns.FindLast(static run => !IsWaiting(run)) ?? openRuns[0];
        return run.NextRun is { } link ? openRuns.Find(next => next.Id == link.Id) : run;
    }

    // A signal that a successor has inherited keeps its subkey, so it isn't added twice.
    private static void MoveSignalsAndRemove(WorkflowCells late, WorkflowCells current)
    {
        var bucket = late.OwningBucket!;
        foreach (var signal in late.OfKind(CellKind.Event).Where(cell => current.Find(CellKind.Event, cell.Key.Subkey) is null).ToList())
        {
            var key = new CellKey(current.Id, CellKind.Event, signal.Key.Subkey);
            bucket.Merge(new Cell(key, signal.Timestamp, signal.Node, signal.Dot, signal.PayloadBytes));
        }

        bucket.RemoveWorkflow(late.Id);
    }
}
