using Swim.Core.Contract;
using Swim.Core.Planning.Majority;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Planning;

/// <summary>
/// Routes messages from executors, voters and other planners to the planner's components. Reports about attempts are stored only if this
/// node may commit them, and executors resend them otherwise.
/// </summary>
internal sealed class PlannerInbox(ReplicaCall call, Planner planner, Duties duties, DuePlans due)
{
    /// <summary>
    /// Handles a message, or ignores it if it is unrelated. Returns the workflows with new progress reports, which aren't stored in cells.
    /// </summary>
    public IReadOnlyCollection<WorkflowId> OnMessage(NodeId from, PeerMessage message)
    {
        switch (message)
        {
            case AttemptEnded ended when Commits(ended.Attempt):
                // A success that can't be stored yet isn't acknowledged, but its attempt no longer needs its limits.
                if (planner.Commits.Commit(from, ended))
                    call.Send(from, new AttemptEndedAck(ended.Attempt) { AwaitsHandler = planner.Commits.AwaitsHandler(ended) });
                else if (ended.Outcome.Kind == AttemptOutcomeKind.Succeeded) planner.Waiting.Gates.Vacate(ended.Attempt);
                break;
            case AttemptsRunning running:
                planner.Claims.OnRunning(from, running with { Attempts = [.. running.Attempts.Where(Commits)] });
                break;
            case AttemptsHeld held:
                return OnHeld(from, held);
            case AttemptHandedBack back:
                if (Commits(back.Attempt)) planner.Commits.OnHandedBack(back.Attempt);
                planner.Claims.OnHandedBack(back.Attempt);
                due.Add(back.Attempt.Workflow);
                break;
            case AttemptNotes notes:
                if (Commits(notes.Attempt)) planner.Notes.OnNotes(from, notes);
                break;
            case MajorityAsk ask:
                planner.Voter.OnAsk(from, ask);
                break;
            case MajorityVotes votes:
                due.Add(planner.OnVotes(from, votes));
                break;
            default:
                planner.Waiting.OnMessage(from, message);
                break;
        }

        return [];
    }

    private bool Commits(AttemptId attempt) => duties.Commits(attempt.Workflow);

    private SortedSet<WorkflowId> OnHeld(NodeId from, AttemptsHeld held)
    {
        var progressed = new SortedSet<WorkflowId>();
        foreach (var one in held.Attempts)
        {
            if (Commits(one.Attempt) && planner.Moves.OnHeld(from, held.ExecutorEpoch, one)) progressed.Add(one.Attempt.Workflow);
        }

        return progressed;
    }
}
