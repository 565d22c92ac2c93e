using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning.Holds;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Repair;

namespace Swim.Core.Api;

/// <summary>
/// Holds the submissions whose key hasn't been given to a workflow yet (see <c>KeyArbiter</c>). Until then, neither success nor
/// <c>KEY_TAKEN</c> would be certain.
/// </summary>
internal sealed class KeyWaitTable(TurnContext turn, CellStore store, KeyArbiter arbiter, InitialSync initialSync)
{
    // Error: KEY_UNDECIDED (unavailable). The owners of a job key haven't yet agreed which submission gets it. The workflow may still
    // start. Clients normally see `NO_REPLICA_REACHABLE` instead.
    // Remedy: Repeat the call with the same job key. If the error persists,
    // [start the missing nodes](docs/operations/troubleshooting.md#work-waits-for-a-quorum).
    private static readonly Refused Undecided = new(
        RefusalReason.Unavailable, "KEY_UNDECIDED",
        "Most of the nodes that store this key haven't confirmed it yet. Try again with the same key.");

    private readonly WaitsByWorkflow<KeyWait> _waits = new();
    private readonly SortedSet<WorkflowId> _due = [];

    public bool Has(WorkflowId workflow) => _waits.Of(workflow) is not null;

    /// <summary>
    /// Calls <paramref name="resume"/> for the reply once the proposal's key is decided. Returns that reply if the key can be decided now.
    /// </summary>
    public Reply? Add(CommandOrigin caller, WorkflowId submitted, WorkflowCells proposal, Func<Reply?> resume)
    {
        if (arbiter.TryDecide(proposal, hasCaller: submitted == proposal.Id)) return resume();
        _waits.Add(proposal.Id, new KeyWait(caller, submitted, turn.Now.After(turn.Settings.CommandTimeout), resume));
        return null;
    }

    /// <summary>Notes that a workflow's cells or its check have changed, for the next call to <see cref="ResumeDue"/>.</summary>
    public void MarkDue(WorkflowId workflow)
    {
        if (_waits.Count == 0) return;
        if (Has(workflow)) _due.Add(workflow);
        if (store.Find(workflow) is { SharesPlace: true } cells) _due.UnionWith(cells.Rivals.Select(static rival => rival.Id).Where(Has));
    }

    public void OnTick()
    {
        if (_waits.Count > 0) _due.UnionWith(_waits.All());
    }

    /// <summary>Replies to the submissions whose key is decided, or that have waited too long. Returns true if any was examined.</summary>
    public bool ResumeDue(List<WorkflowId> changed)
    {
        if (_waits.Count > 0) changed.ForEach(MarkDue);
        if (_due.Count == 0) return false;
        var due = _due.ToList();
        _due.Clear();
        foreach (var workflow in due) Resume(workflow);
        return true;
    }

    private void Resume(WorkflowId workflow)
    {
        if (_waits.Of(workflow) is not { } waits) return;
        store.CloseRecordIfLarge();
        foreach (var wait in waits.Where(wait => turn.Now.Ticks >= wait.Deadline)) wait.Caller.SendReply(turn, Undecided);
        waits.RemoveAll(wait => turn.Now.Ticks >= wait.Deadline);
        var proposal = store.Find(workflow) is { } cells && turn.Placement.Acts(cells.Bucket) ? cells : null;
        var hasCaller = waits.Exists(wait => wait.Submitted == workflow);

        // A node that has become a home owner meanwhile must first copy the bucket, which may show that the key is taken.
        if (waits.Count > 0 && proposal is not null && initialSync.IsInProgress(proposal.Bucket)) return;
        if (waits.Count > 0 && proposal is not null && !arbiter.TryDecide(proposal, hasCaller)) return;
        var resumed = waits.ToList();
        _waits.Remove(workflow);
        foreach (var wait in resumed) wait.Caller.SendReply(turn, proposal is null ? OwnerRejections.NotOwner : wait.Resume());
    }

    private sealed record KeyWait(CommandOrigin Caller, WorkflowId Submitted, long Deadline, Func<Reply?> Resume);
}
