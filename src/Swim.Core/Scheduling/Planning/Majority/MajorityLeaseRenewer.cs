using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Scheduling;

/// <summary>
/// Renews the leases of running attempts with <c>consistency: majority</c>, four times per lease. Each round sends one request to each
/// voter for all attempts, and then tells each executor which leases were renewed. If the planner can't win a majority, it sends nothing,
/// and the executors stop their attempts when the leases expire. <c>MajorityClaimCoordinator</c> describes the protocol.
/// </summary>
internal sealed class MajorityLeaseRenewer(
    TurnContext turn, RunWriter writes, ClaimTracker claims, Func<AttemptId, bool> isAwaitingDurability)
{
    private long _nextRoundTicks;

    /// <summary>Starts a new round of votes if one is due.</summary>
    public void OnTick(Func<WorkflowId, bool> plans)
    {
        if (turn.Now.Ticks < _nextRoundTicks) return;
        _nextRoundTicks = turn.Now.After(turn.Settings.Lease / 4);
        var leased = claims.Leased.Where(entry => ShouldRenew(entry.Attempt, entry.Claim) && plans(entry.Attempt.Workflow)).ToList();
        if (leased.Count == 0) return;
        var round = writes.NextTimestamp().Value;
        var requestsByVoter = new SortedDictionary<NodeId, List<AskedLease>>();
        foreach (var (_, claim) in leased)
        {
            claim.Ballot!.Begin(round, turn.Placement, turn.Now.Ticks);
            var lease = claim.Ballot.CreateRequest(turn.Placement, []);
            foreach (var voter in claim.Ballot.Counted.Where(voter => !turn.Placement.IsDown(voter)))
            {
                if (!requestsByVoter.TryGetValue(voter, out var list)) requestsByVoter[voter] = list = [];
                list.Add(lease);
            }
        }

        foreach (var (voter, list) in requestsByVoter)
        {
            foreach (var chunk in list.Chunk(MajorityAsk.LeasesMax)) turn.Send(voter, new MajorityAsk(round, chunk));
        }
    }

    /// <summary>Counts a voter's reply, and extends the leases for which it completes a majority.</summary>
    public void OnVotes(NodeId from, MajorityVotes votes)
    {
        var renewedByExecutor = new SortedDictionary<NodeId, List<AttemptId>>();
        foreach (var vote in votes.Votes)
        {
            if (claims.Find(vote.Attempt) is not { Ballot: { } ballot } claim
                || !ballot.RecordVote(from, votes.Round, vote, turn.Now.Ticks))
                continue;
            if (!renewedByExecutor.TryGetValue(claim.Executor, out var list)) renewedByExecutor[claim.Executor] = list = [];
            list.Add(vote.Attempt);
        }

        foreach (var (executor, attempts) in renewedByExecutor)
            turn.Send(executor, new LeaseExtended(MajorityTiming.ExecutorDeadlineMs(votes.Round, turn.Settings.Lease), attempts));
    }

    // A lease isn't renewed if its executor is silent or has been told to stop, because it would only delay the next attempt.
    private bool ShouldRenew(AttemptId attempt, TrackedClaim claim) =>
        !claim.StopSent && !claim.HandedBack && !isAwaitingDurability(attempt)
            && turn.Now.Since(claim.LastHeartbeatTicks) <= MajorityTiming.SilenceMax;
}
