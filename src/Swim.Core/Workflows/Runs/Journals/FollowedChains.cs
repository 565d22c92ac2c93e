using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Finds the run that stands for a followed chain: a series of runs of a workflow method that counts as one piece of work. A run of such a
/// chain that has continued has no outcome of its own, even after it is deleted. See docs/internals/entities.md.
/// </summary>
internal static class FollowedChains
{
    /// <summary>Returns where a run's work goes on, or null unless the run has finished by continuing in a followed chain.</summary>
    public static ChainPointer? PointerOf(WorkflowCells run)
    {
        if (run is not { Lineage: null, Definition.Kind: WorkflowKind.Method, IsOpen: false }) return null;
        if (run.KnownNextRun is not { IsFollowed: true } next) return null;
        var later = run.NewestRun ?? next;
        return new ChainPointer(run.FirstRunId, later.Id, later.Number);
    }

    /// <summary>Returns the same for a run that may have been deleted. The run or its tombstone must be in memory.</summary>
    public static ChainPointer? PointerOf(CellStore store, WorkflowId id) => store.Find(id) is { Definition: not null } run
        ? PointerOf(run)
        : store.Find(Buckets.BucketOf(id.Place))?.Tombstones.Find(id) is { } tombstone ? CellPayloads.Tombstone(tombstone).Chain : null;

    /// <summary>
    /// Returns the latest run that the pointer or the chain's first run knows of. That is normally the newest run, provided that the first
    /// run is in memory. It is always later than the run that has the pointer, so following pointers can't loop.
    /// </summary>
    public static WorkflowId Resolve(CellStore store, ChainPointer pointer)
    {
        // The first run may have continued before the method had the option, in which case it has links but no pointer.
        var (id, number) = store.Find(pointer.First) is { Definition: not null, NewestRun: { } newest } ? (newest.Id, newest.Number)
            : PointerOf(store, pointer.First) is { } deleted ? (deleted.Later, deleted.Number)
            : default;
        return number > pointer.Number ? id : pointer.Later;
    }

    /// <summary>
    /// Returns true if a method has returned, but this node has received neither its final decision nor a link, and so can't tell whether
    /// it has continued. Writes from before the horizon have all arrived, so a journal that is lost doesn't cause an endless wait.
    /// </summary>
    public static bool MayHaveContinued(CellStore store, WorkflowCells run) =>
        run is { Lineage: null, Definition.Kind: WorkflowKind.Method, IsOpen: false, NextRun: null, Method: { } method }
        && run.StatusOf(method.Task.Index) is { State: TaskState.Succeeded } status && status.Timestamp >= store.Writers.Horizon
        && method.IsFinalDecisionMissing;
}
