using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Scheduling;

/// <summary>
/// Routes messages from executors, voters and other planners to the planner's components. Reports about attempts are stored only if this
/// node may commit them, and executors resend them otherwise.
/// </summary>
internal sealed class PlannerInbox(
    TurnContext turn, PlannerRole role, PlanningWorklist worklist, ReadyTaskPipeline waiting, ClaimTracker claims,
    AttemptCommitter committer, ClaimRelocator relocator, AttemptNotesWriter notesWriter, HeldDecisions holds, FailureConfirmer failures,
    MajorityClaimCoordinator majority, MajorityVoter voter, MajorityLeaseRenewer renewals)
{
    private readonly List<(NodeId Executor, AttemptEnded Ended)> _awaitingCheck = [];

    /// <summary>
    /// Handles a message, or ignores it if it is unrelated. Returns the workflows with new progress reports, which aren't stored in cells.
    /// </summary>
    public IReadOnlyCollection<WorkflowId> OnMessage(NodeId from, PeerMessage message)
    {
        switch (message)
        {
            case AttemptEnded ended when MayCommit(ended.Attempt):
                if (!TryCommit(from, ended)) OnOutcomeDeferred(from, ended);
                break;
            case AttemptsRunning running:
                foreach (var attempt in running.Attempts) failures.OnHeartbeat(from, attempt);
                claims.OnRunning(from, running with { Attempts = [.. running.Attempts.Where(MayCommit)] });
                break;
            case AttemptsHeld held:
                return OnHeld(from, held);
            case AttemptHandedBack handedBack:
                if (MayCommit(handedBack.Attempt)) committer.OnHandedBack(handedBack.Attempt);
                claims.OnHandedBack(handedBack.Attempt);
                worklist.Add(handedBack.Attempt.Workflow);
                break;
            case AttemptNotes notes:
                if (MayCommit(notes.Attempt)) notesWriter.OnNotes(from, notes);
                break;
            case MajorityAsk request:
                voter.OnRequest(from, request);
                break;
            case MajorityVotes votes:
                OnVotes(from, votes);
                break;
            default:
                waiting.OnMessage(from, message);
                break;
        }

        return [];
    }

    /// <summary>
    /// Tries again to store the outcomes that have waited for a quorum check since the last tick. Executors resend them too, but to each
    /// owner in turn, which takes seconds.
    /// </summary>
    public void OnTick()
    {
        foreach (var (executor, ended) in _awaitingCheck.Where(entry => MayCommit(entry.Ended.Attempt))) TryCommit(executor, ended);
        _awaitingCheck.Clear();
    }

    private bool MayCommit(AttemptId attempt) => role.MayCommit(attempt.Workflow);

    private bool TryCommit(NodeId executor, AttemptEnded ended)
    {
        var hasMoved = committer.HasMoved(executor, ended);
        if (!committer.Commit(executor, ended)) return false;
        turn.Send(executor, new AttemptEndedAck(ended.Attempt) { AwaitsHandler = committer.AwaitsHandler(ended), HasMoved = hasMoved });
        return true;
    }

    // A success that can't be stored yet isn't acknowledged, but its attempt no longer needs its limits.
    private void OnOutcomeDeferred(NodeId executor, AttemptEnded ended)
    {
        if (holds.IsPendingFor(ended.Attempt))
        {
            // The attempt must not count as lost while it waits.
            claims.Find(ended.Attempt)?.UnansweredProbes = 0;
            _awaitingCheck.Add((executor, ended));
        }

        if (ended.Outcome.Kind == AttemptOutcomeKind.Succeeded) waiting.LimitGate.ReleaseLimitsEarly(ended.Attempt);
    }

    // A vote is either for a new claim, or for the renewal of a running attempt's lease.
    private void OnVotes(NodeId from, MajorityVotes votes)
    {
        foreach (var vote in votes.Votes)
        {
            if (majority.OnVote(from, votes.Round, vote) is { } workflow) worklist.Add(workflow);
        }

        renewals.OnVotes(from, votes);
    }

    private SortedSet<WorkflowId> OnHeld(NodeId from, AttemptsHeld held)
    {
        var progressed = new SortedSet<WorkflowId>();
        foreach (var entry in held.Attempts)
        {
            failures.OnHeartbeat(from, entry.Attempt);
            if (MayCommit(entry.Attempt) && relocator.OnHeld(from, held.ExecutorEpoch, entry))
                progressed.Add(entry.Attempt.Workflow);
        }

        return progressed;
    }
}
