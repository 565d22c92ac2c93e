using Swim.Core.Cells;
using Swim.Core.Planning.Control;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Packs;
using Swim.Core.Runs;

namespace Swim.Core.Planning.FollowUps;

/// <summary>
/// Releases the workflows that wait for the end of another. Both lie in one bucket, so their planner reads the parent's cells, and no
/// message is needed. Design: docs/internals/jobs.md.
/// </summary>
internal sealed class Continuations(ReplicaCall call, CellStore store, RunWriter writes, Agenda agenda, PackLoads loads)
{
    // This is the pause before the next look at a parent that is missing, or whose history file could not be read.
    private const long RetryMs = 10_000;

    private readonly Dictionary<WorkflowId, (WorkflowState Seen, SortedSet<WorkflowId> Waiting)> _byParent = [];

    /// <summary>The members have changed. Every open workflow that is planned here is looked at again, and registers anew.</summary>
    public void OnPlacement() => _byParent.Clear();

    /// <summary>A workflow has changed or was deleted. Its continuations are looked at if its state differs from what they saw.</summary>
    public void OnChanged(WorkflowId parent)
    {
        if (_byParent.Count == 0 || !_byParent.TryGetValue(parent, out var entry)) return;
        if (store.Find(parent)?.Run?.Outcome == entry.Seen) return;
        _byParent.Remove(parent);
        foreach (var id in entry.Waiting) agenda.Soon(id);
    }

    /// <summary>
    /// Releases or stops a continuation if its parent has ended. Otherwise it is looked at again when the parent changes.
    /// </summary>
    public void Follow(WorkflowCells cells)
    {
        if (!cells.AwaitsParent || cells.AwaitedParent is not { Id: var parentId }) return;
        Forget(cells, parentId);

        // A cancelled successor still starts, so that its code can clean up.
        if (!cells.IsOpen || (cells.Phase != WorkflowPhase.Active && !cells.IsSuccessor)) return;
        if (loads.MustLoad(parentId.Place)) Load(cells.Id, parentId);
        else if (store.Find(parentId) is { Run: { } run } parent && parent.Submission!.Namespace == cells.Submission!.Namespace)
            FollowHeld(cells, parent, run.Outcome);
        else if (cells.Home!.Forgotten.Find(parentId) is { } tombstone) FollowDeleted(cells, parentId, CellPayloads.Tombstone(tombstone));
        else FollowUnknown(cells, parentId);
    }

    private static bool Releases(WorkflowCells cells, WorkflowState outcome) => outcome == WorkflowState.Succeeded
        || (outcome is WorkflowState.Failed or WorkflowState.Partial && cells.Submission!.Terms!.EvenIfFailed)
        || (outcome == WorkflowState.Cancelled && cells.Submission!.Terms!.EvenIfCancelled);

    private void FollowHeld(WorkflowCells cells, WorkflowCells parent, WorkflowState outcome)
    {
        if (outcome.IsTerminal() && outcome != WorkflowState.Succeeded && !cells.IsSuccessor && parent.SupersededBy is { } successor)
        {
            Note(cells, successor, ParentState.Open);
            // A pause keeps cells that name each other in a circle from taking the node's whole time.
            if (store.Find(successor)?.SupersededBy is null) agenda.Soon(cells.Id);
            else agenda.Later(cells.Id);
        }
        else if (Releases(cells, outcome)) Release(cells);
        else if (outcome == WorkflowState.Cancelled) Stop(cells, parent.Id, ParentState.Cancelled);
        else
        {
            Note(cells, parent.Id, outcome.IsTerminal() ? ParentState.Failed : ParentState.Open);
            Register(cells.Id, parent.Id, outcome);
        }
    }

    private void FollowDeleted(WorkflowCells cells, WorkflowId parent, TombstoneValue tombstone)
    {
        if (Releases(cells, tombstone.Outcome)) Release(cells);
        else Stop(cells, parent, tombstone.Outcome == WorkflowState.Cancelled ? ParentState.Cancelled : ParentState.FailedForGood);
    }

    // The parent was here at the submission, so its cells are usually on their way from another owner.
    private void FollowUnknown(WorkflowCells cells, WorkflowId parent)
    {
        Note(cells, parent, ParentState.Unknown);
        var sinceMs = (cells.Find(CellKind.AwaitedParent, default)?.Timestamp ?? cells.Created).PhysicalMs;
        if (store.Find(parent) is null && call.Now.WallMs - sinceMs > call.Settings.Forgetting.Grace.TotalMilliseconds)
        {
            Stop(cells, parent, ParentState.Unknown);
            return;
        }

        Register(cells.Id, parent, WorkflowState.Running);
        agenda.After(RetryMs, cells.Id, Agenda.Parent);
    }

    private void Load(WorkflowId id, WorkflowId parent)
    {
        agenda.After(RetryMs, id, Agenda.Parent);
        loads.TryLoad([parent.Place], 0, isRead =>
        {
            if (isRead) agenda.Soon(id);
        });
    }

    private void Register(WorkflowId id, WorkflowId parent, WorkflowState seen)
    {
        if (_byParent.TryGetValue(parent, out var entry) && entry.Seen != seen) OnChanged(parent);
        if (!_byParent.TryGetValue(parent, out entry)) _byParent[parent] = entry = (seen, []);
        entry.Waiting.Add(id);
    }

    private void Forget(WorkflowCells cells, WorkflowId parent)
    {
        agenda.Drop(cells.Id, Agenda.Parent);
        if (_byParent.TryGetValue(parent, out var entry) && entry.Waiting.Remove(cells.Id) && entry.Waiting.Count == 0)
            _byParent.Remove(parent);
    }

    private void Note(WorkflowCells cells, WorkflowId parent, ParentState state)
    {
        var awaited = new AwaitedParent(parent, state);
        if (awaited != cells.AwaitedParent) writes.Write(new CellKey(cells.Id, CellKind.AwaitedParent, default), awaited.Encode());
    }

    private void Release(WorkflowCells cells) => writes.Write(new CellKey(cells.Id, CellKind.Released, default), CellPayloads.Empty);

    // A parent that is gone can never release it. So it is released as it fails, and a retry by hand runs it.
    private void Stop(WorkflowCells cells, WorkflowId parent, ParentState state)
    {
        Note(cells, parent, state);
        writes.WriteStop(cells, state == ParentState.Cancelled ? StopCause.ParentCancelled : StopCause.ParentGone);
        if (state != ParentState.Cancelled) Release(cells);
    }
}
