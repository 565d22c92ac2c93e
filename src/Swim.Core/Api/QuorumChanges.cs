using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Delays the reply to a signal, a cancellation or another change of a workflow method's run until a quorum of owners has confirmed the
/// change. Otherwise the next planner might not know of an approval that the client was told is stored, and could let the wait for it time
/// out. Only the planner can serve such a change, within its term (its period of leadership for the run).
/// </summary>
internal sealed class QuorumChanges(TurnContext turn, RunWriter writes, PlannerRole plannerRole, JournalAgreement agreement)
{
    // Error: NOT_CONFIRMED (unavailable). Too few owners confirmed a change to a workflow method's run in time.
    // Remedy: Repeat the call.
    private static readonly Refused Unconfirmed = new(
        RefusalReason.Unavailable, "NOT_CONFIRMED", "Too few owners of the workflow have confirmed this in time. Repeat the request.");

    /// <summary>
    /// Returns the nearest run of a workflow method from this workflow upward. Returns null if there is none, or if that run has finished.
    /// </summary>
    public static WorkflowCells? OpenRunOf(WorkflowCells cells) => cells.NearestRun is { IsOpen: true } run ? run : null;

    /// <summary>
    /// Returns the reason why this node can't change the run now, or null. A forced cancellation isn't rejected because of a missing
    /// decision, since it is the remedy for that.
    /// </summary>
    public Refused? Validate(WorkflowCells? run, bool isForced = false)
    {
        if (run is null) return null;
        if (!plannerRole.LeadsBucket(run.Bucket)) return OwnerRejections.NotPlanner;
        return isForced && run.Method!.Journal.IsBehind ? null : agreement.ValidateChange(run);
    }

    /// <summary>
    /// Calls <paramref name="onCommitted"/> once a quorum has confirmed the given event, or the run's phase if no event is given. If there
    /// is no run, it is called immediately.
    /// </summary>
    public Reply? AwaitCommit(
        CommandOrigin caller, WorkflowCells? run, Func<Reply?> onCommitted, (WorkflowCells Mailbox, EventValue Value)? sent = null)
    {
        if (run is null) return onCommitted();

        // A repeated request may find a cell that an earlier planner wrote. A quorum's confirmation doesn't cover that cell while earlier
        // writes of its writer are missing here, so this node writes it again.
        var cell = sent is var (mailbox, value)
            ? mailbox.CellsFrom(CellKind.Event, value.KeyAt(default)).FirstOrDefault()
            : run.OfKind(CellKind.PhaseEntered).LastOrDefault();
        if (cell is not null && cell.Dot.Seq > run.OwningBucket!.Context.SeenUpTo(cell.Dot.Writer)) writes.Write(cell.Key, PayloadOf(cell));
        return Confirm(caller, run, onCommitted);
    }

    /// <summary>
    /// Sends the reply of <paramref name="onCommitted"/> once this planner has an open term, and everything that it has written for the run
    /// is committed. Always returns null, because the reply is sent separately.
    /// </summary>
    public Reply? Confirm(CommandOrigin caller, WorkflowCells run, Func<Reply?> onCommitted)
    {
        agreement.Proposer.Confirm(run, isCommitted => caller.SendReply(turn, isCommitted ? onCommitted() : Unconfirmed));
        return null;
    }

    /// <summary>
    /// Returns true if the journal on this node is authoritative about whether the method has finished. That requires an open term, and no
    /// final decision that awaits confirmation.
    /// </summary>
    public bool KnowsWhetherFinished(WorkflowCells run) =>
        agreement.Proposer.FindOpenTerm(run) is { } leadership
            // `PendingTailSerial` is null if the last entry of the term (its tail) is committed.
            && (leadership.PendingTailSerial is null || leadership.Tail!.Id != leadership.FinalEntryId);

    /// <summary>Returns true if another owner could have taken over the run without this node's knowledge.</summary>
    public bool MayBeDeposed(WorkflowCells run) => turn.Placement.Map.HomeOwners(run.Bucket).Length > 1;

    /// <summary>
    /// Appends an empty entry unless an entry is already pending. A run keeps its key once any of its entries is committed.
    /// </summary>
    public void ClaimKey(WorkflowCells run)
    {
        if (agreement.Proposer.FindOpenTerm(run) is { PendingTailSerial: null } leadership)
            agreement.Proposer.Append(leadership, StableHash.Of(writes.NextTimestamp().Value, turn.Self.Value), Blob.Of(default));
    }

    /// <summary>
    /// Records a discarded signal in the journal. Returns false unless the term is open and all of its entries are committed.
    /// </summary>
    public bool TryDiscard(WorkflowCells run, string name, string id)
    {
        if (agreement.Proposer.FindOpenTerm(run) is not { PendingTailSerial: null } leadership) return false;

        // A decision in progress may have received this signal, so its response must be ignored. A retry entry that rewinds nothing makes
        // the planner request a new decision immediately.
        run.Method!.RequestedDecision = null;
        var retry = new StoredRetry(run.Method!.Journal.Generation, []) { Discarded = [(name, id)] };
        var entryId = StableHash.Of(writes.NextTimestamp().Value, turn.Self.Value);
        agreement.Proposer.Append(leadership, entryId, writes.WriteChunks(run.Id, retry.Encode()), rewindsTo: leadership.Tail?.Number ?? 0);
        return true;
    }

    private static byte[] PayloadOf(Cell cell) => cell.Key.Kind == CellKind.Event ? EventValue.CopyOf(cell) : cell.PayloadBytes;
}
