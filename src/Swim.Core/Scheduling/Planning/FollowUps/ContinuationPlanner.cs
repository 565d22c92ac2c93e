using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Starts or stops continuations, which are workflows that wait for another workflow (their parent) to finish. A continuation is in its
/// parent's bucket, so its planner reads the parent's cells directly and needs no messages. Design: docs/internals/jobs.md.
/// </summary>
internal sealed class ContinuationPlanner(TurnContext turn, CellStore store, RunWriter writes, ReplanQueue replans, ArchiveLoader loads)
{
    // The delay before the next check of a parent that is missing, or whose history file could not be read.
    private const long RetryMs = 10_000;

    // For each parent, the state in which its continuations last saw it, and those continuations.
    private readonly Dictionary<WorkflowId, (WorkflowState Seen, SortedSet<WorkflowId> Waiting)> _waitersByParent = [];

    /// <summary>
    /// Clears the registrations when the members change. Every open workflow that this node plans is then replanned, and registers again.
    /// </summary>
    public void OnPlacementChanged() => _waitersByParent.Clear();

    /// <summary>
    /// Replans the continuations of a workflow that has changed or was deleted, if its state differs from the one that they last saw.
    /// </summary>
    public void OnChanged(WorkflowId parent)
    {
        if (_waitersByParent.Count == 0 || !_waitersByParent.TryGetValue(parent, out var entry)) return;
        if (store.Find(parent)?.Run?.Outcome == entry.Seen) return;
        _waitersByParent.Remove(parent);
        foreach (var id in entry.Waiting) replans.AddNow(id);
    }

    /// <summary>
    /// Releases or stops a continuation if its parent has finished. Otherwise, registers it to be replanned when the parent changes.
    /// </summary>
    public void Reconcile(WorkflowCells cells)
    {
        if (!cells.AwaitsParent || cells.AwaitedParent is not { Id: var parentId }) return;
        Unregister(cells, parentId);

        // A successor is the next run of a workflow method that has continued as a new run. It starts even if it was cancelled, so that its
        // code can clean up.
        if (!cells.IsOpen || (cells.Phase != WorkflowPhase.Active && !cells.IsSuccessor)) return;
        if (loads.MustLoad(parentId.Place)) LoadArchivedParent(cells.Id, parentId);
        else if (FollowsUnconfirmedCall(cells, parentId)) FollowCopy(cells, parentId);
        else if (store.Find(parentId) is { Run: { } run } parent && parent.Submission!.Namespace == cells.Submission!.Namespace)
            OnParentFound(cells, parent, run.Outcome);
        else if (cells.OwningBucket!.Tombstones.Find(parentId) is { } tombstone)
            OnParentDeleted(cells, parentId, CellPayloads.Tombstone(tombstone));
        else OnParentMissing(cells, parentId);
    }

    private static bool ShouldRelease(WorkflowCells cells, WorkflowState outcome) => outcome == WorkflowState.Succeeded
        || (outcome is WorkflowState.Failed or WorkflowState.Partial && cells.Submission!.Options!.EvenIfFailed)
        || (outcome == WorkflowState.Cancelled && cells.Submission!.Options!.EvenIfCancelled);

    // A minority's call may have the ID of a cancelled job. The continuations from before that call stay with the cancelled job.
    private bool FollowsUnconfirmedCall(WorkflowCells cells, WorkflowId parent) =>
        !cells.IsSuccessor && (UnconfirmedCalls.FindJob(store, parent) is not null || UnconfirmedCalls.IsPending(store, parent))
        && (store.Find(parent) is not { IsReplaced: false } job || cells.Created > job.Find(CellKind.UnconfirmedCall, default)!.Timestamp);

    private void FollowCopy(WorkflowCells cells, WorkflowId parent)
    {
        if (UnconfirmedCalls.FindJob(store, parent) is not { } copy)
        {
            replans.AddDelayed(cells.Id);
            return;
        }

        RecordParentState(cells, copy, ParentState.Open);
        replans.AddNow(cells.Id);
    }

    private void OnParentFound(WorkflowCells cells, WorkflowCells parent, WorkflowState outcome)
    {
        // A successor is part of its parent's chain, so it waits for that one run only.
        if (!cells.IsSuccessor && FollowedChains.PointerOf(parent) is { } chain) Follow(cells, chain);
        else if (!cells.IsSuccessor && FollowedChains.MayHaveContinued(store, parent)) replans.AddDelayed(cells.Id);

        // If another job has superseded the parent, the continuation waits for that job instead.
        else if (outcome.IsTerminal() && outcome != WorkflowState.Succeeded && !cells.IsSuccessor && parent.SupersededBy is { } successor)
        {
            RecordParentState(cells, successor, ParentState.Open);
            // The delay prevents a busy loop if workflows name each other as successors in a cycle.
            if (store.Find(successor)?.SupersededBy is null) replans.AddNow(cells.Id);
            else replans.AddDelayed(cells.Id);
        }
        else if (ShouldRelease(cells, outcome)) Release(cells);
        else if (outcome == WorkflowState.Cancelled) Stop(cells, parent.Id, ParentState.Cancelled);
        else
        {
            RecordParentState(cells, parent.Id, outcome.IsTerminal() ? ParentState.Failed : ParentState.Open);
            Register(cells.Id, parent.Id, outcome);
        }
    }

    private void OnParentDeleted(WorkflowCells cells, WorkflowId parent, TombstoneValue tombstone)
    {
        if (!cells.IsSuccessor && tombstone.Chain is { } chain) Follow(cells, chain);
        else if (ShouldRelease(cells, tombstone.Outcome)) Release(cells);
        else Stop(cells, parent, tombstone.Outcome == WorkflowState.Cancelled ? ParentState.Cancelled : ParentState.FailedForGood);
    }

    // The parent has continued as a new run, in a chain that counts as one piece of work. The continuation records the later run, so that
    // the earlier runs can expire. If that run isn't in memory, it may be long gone, so the chain's first run must name the newest.
    private void Follow(WorkflowCells cells, ChainPointer chain)
    {
        if (store.Find(chain.Later) is null && loads.MustLoad(chain.First.Place))
        {
            LoadArchivedParent(cells.Id, chain.First);
            return;
        }

        RecordParentState(cells, FollowedChains.Resolve(store, chain), ParentState.Open);
        replans.AddNow(cells.Id);
    }

    // The parent existed when the continuation was submitted, so its cells are usually in transit from another owner.
    private void OnParentMissing(WorkflowCells cells, WorkflowId parent)
    {
        RecordParentState(cells, parent, ParentState.Unknown);
        var sinceMs = (cells.Find(CellKind.AwaitedParent, default)?.Timestamp ?? cells.Created).PhysicalMs;
        if (store.Find(parent) is null && turn.Now.WallMs - sinceMs > turn.Settings.Forgetting.Grace.TotalMilliseconds)
        {
            Stop(cells, parent, ParentState.Unknown);
            return;
        }

        Register(cells.Id, parent, WorkflowState.Running);
        replans.AddAfter(RetryMs, cells.Id, ReplanQueue.ParentIndex);
    }

    private void LoadArchivedParent(WorkflowId id, WorkflowId parent)
    {
        replans.AddAfter(RetryMs, id, ReplanQueue.ParentIndex);

        // `Place` is the hash by which the archive finds a workflow. No input is waiting for this load, so its size is 0.
        loads.TryLoad([parent.Place], 0, isRead =>
        {
            if (isRead) replans.AddNow(id);
        });
    }

    private void Register(WorkflowId id, WorkflowId parent, WorkflowState seen)
    {
        if (_waitersByParent.TryGetValue(parent, out var entry) && entry.Seen != seen) OnChanged(parent);
        if (!_waitersByParent.TryGetValue(parent, out entry)) _waitersByParent[parent] = entry = (seen, []);
        entry.Waiting.Add(id);
    }

    private void Unregister(WorkflowCells cells, WorkflowId parent)
    {
        replans.Remove(cells.Id, ReplanQueue.ParentIndex);
        if (_waitersByParent.TryGetValue(parent, out var entry) && entry.Waiting.Remove(cells.Id) && entry.Waiting.Count == 0)
            _waitersByParent.Remove(parent);
    }

    private void RecordParentState(WorkflowCells cells, WorkflowId parent, ParentState state)
    {
        var awaited = new AwaitedParent(parent, state);
        if (awaited != cells.AwaitedParent) writes.Write(new CellKey(cells.Id, CellKind.AwaitedParent, default), awaited.Encode());
    }

    private void Release(WorkflowCells cells) => writes.Write(new CellKey(cells.Id, CellKind.Released, default), CellPayloads.Empty);

    // A parent that is gone can never release the continuation. So the continuation is released as it fails, which lets a manual retry run
    // it.
    private void Stop(WorkflowCells cells, WorkflowId parent, ParentState state)
    {
        RecordParentState(cells, parent, state);
        writes.WriteStop(cells, state == ParentState.Cancelled ? StopCause.ParentCancelled : StopCause.ParentGone);
        if (state != ParentState.Cancelled) Release(cells);
    }
}
