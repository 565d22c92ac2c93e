using Swim.Core.Contract;
using Swim.Core.Planning.Majority;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Planning;

/// <summary>Takes what executors, voters and other planners say to the planner.</summary>
internal sealed class PlannerInbox(ReplicaCall call, Planner planner, Duties duties, DuePlans due)
{
    /// <summary>Passes over any other message. Gives the workflows whose progress has changed, which no cell tells.</summary>
    public IReadOnlyCollection<WorkflowId> OnMessage(NodeId from, PeerMessage message)
    {
        switch (message)
        {
            case AttemptEnded ended when Commits(ended.Attempt):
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
