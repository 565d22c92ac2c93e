using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Api;

/// <summary>A submission that waits for the decision about a proposal's key. The derived type is the reason for the wait.</summary>
internal abstract record KeyWait(PendingSubmission Submission)
{
    /// <summary>The submission has found an earlier proposal with its key, so it may turn out to be a repetition or a conflict.</summary>
    public sealed record BeforeStoring(PendingSubmission Submission) : KeyWait(Submission);

    /// <summary>The submission is stored as the proposal. If it gets the key, its reply then waits for <c>Durability</c>.</summary>
    public sealed record BeforeAcknowledging(PendingSubmission Submission, DurabilityWait Durability) : KeyWait(Submission);
}

/// <summary>
/// Holds the submissions whose key hasn't been given to a workflow yet (see <c>KeyArbiter</c>). Until then, neither success nor
/// <c>KEY_TAKEN</c> would be certain. Once the key is decided or its decision is postponed, <paramref name="onDecided"/> continues a
/// submission, and returns its reply or null.
/// </summary>
internal sealed class KeyWaitTable(
    TurnContext turn, CellStore store, KeyArbiter arbiter, InitialSync initialSync, Func<KeyWait, WorkflowCells, Reply?> onDecided)
{
    // Error: KEY_UNDECIDED (unavailable). The owners of a job key haven't yet agreed which submission gets it. The workflow may still
    // start. Clients normally see `NO_REPLICA_REACHABLE` instead.
    // Remedy: Repeat the call with the same job key. If the error persists,
    // [start the missing nodes](docs/operations/troubleshooting.md#work-waits-for-a-quorum).
    public static readonly Refused Undecided = new(
        RefusalReason.Unavailable, "KEY_UNDECIDED",
        "Most of the nodes that store this key haven't confirmed it yet. Try again with the same key.");

    private readonly WaitsByWorkflow<Entry> _waits = new();
    private readonly SortedSet<WorkflowId> _due = [];

    public bool Has(WorkflowId workflow) => _waits.Of(workflow) is not null;

    public void Add(WorkflowId proposal, KeyWait wait) =>
        _waits.Add(proposal, new Entry(wait, turn.Now.After(turn.Settings.CommandTimeout)));

    /// <summary>Notes that a workflow's cells or its check have changed, for the next call to <see cref="ResumeDue"/>.</summary>
    public void MarkDue(WorkflowId workflow)
    {
        if (_waits.Count == 0) return;
        if (Has(workflow)) _due.Add(workflow);
        if (store.Find(workflow) is { SharesPlace: true } cells) _due.UnionWith(cells.Rivals.Select(static rival => rival.Id).Where(Has));
    }

    public void OnTick()
    {
        arbiter.OnTick();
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
        if (_waits.Of(workflow) is not { } entries) return;
        store.CloseRecordIfLarge();
        foreach (var entry in entries.Where(HasExpired)) entry.Caller.SendReply(turn, Undecided);
        entries.RemoveAll(HasExpired);
        var proposal = store.Find(workflow) is { } cells && turn.Placement.Acts(cells.Bucket) ? cells : null;
        if (entries.Count > 0 && proposal is not null)
        {
            // A node that has become a home owner meanwhile must first copy the bucket, which may show that the key is taken.
            if (initialSync.IsInProgress(proposal.Bucket)) return;
            if (arbiter.Decide(proposal) == KeyProgress.Checking) return;
        }

        // A resumed submission may wait again, so the entries are removed first.
        _waits.Remove(workflow);
        foreach (var entry in entries)
            entry.Caller.SendReply(turn, proposal is null ? OwnerRejections.NotOwner : onDecided(entry.Wait, proposal));
    }

    private bool HasExpired(Entry entry) => turn.Now.Ticks >= entry.Deadline;

    private readonly record struct Entry(KeyWait Wait, long Deadline)
    {
        public CommandOrigin Caller => Wait.Submission.Caller;
    }
}
