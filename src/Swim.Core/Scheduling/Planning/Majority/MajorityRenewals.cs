using Swim.Core.Contract;
using Swim.Core.Planning.Claims;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Planning.Majority;

/// <summary>
/// Renews the leases of running attempts with <c>consistency: majority</c>, four times per lease. Each round sends one request to each
/// voter for all attempts, and then tells each executor which leases were renewed. If the planner can't win a majority, it sends nothing,
/// and the executors stop their attempts when the leases expire. <c>MajorityClaimCoordinator</c> describes the protocol.
/// </summary>
internal sealed class MajorityRenewals(ReplicaCall call, RunWriter writes, ClaimBook claims, Func<AttemptId, bool> isUndurable)
{
    private long _due;

    /// <summary>Starts a new round of votes if one is due.</summary>
    public void Tend(Func<WorkflowId, bool> plans)
    {
        if (call.Now.Ticks < _due) return;
        _due = call.Now.After(call.Settings.Lease / 4);
        var leased = claims.Leased.Where(entry => IsRenewed(entry.Attempt, entry.Claim) && plans(entry.Attempt.Workflow)).ToList();
        if (leased.Count == 0) return;
        var round = writes.Tick().Value;
        var asks = new SortedDictionary<NodeId, List<AskedLease>>();
        foreach (var (_, claim) in leased)
        {
            claim.Ballot!.Begin(round, call.Placement, call.Now.Ticks);
            var lease = claim.Ballot.Ask(call.Placement, []);
            foreach (var voter in claim.Ballot.Counted.Where(voter => !call.Placement.IsDown(voter)))
            {
                if (!asks.TryGetValue(voter, out var list)) asks[voter] = list = [];
                list.Add(lease);
            }
        }

        foreach (var (voter, list) in asks)
        {
            foreach (var chunk in list.Chunk(MajorityAsk.LeasesMax)) call.Send(voter, new MajorityAsk(round, chunk));
        }
    }

    /// <summary>Counts a voter's reply, and extends the leases for which it completes a majority.</summary>
    public void OnVotes(NodeId from, MajorityVotes votes)
    {
        var won = new SortedDictionary<NodeId, List<AttemptId>>();
        foreach (var vote in votes.Votes)
        {
            if (claims.Find(vote.Attempt) is not { Ballot: { } ballot } claim || !ballot.Take(from, votes.Round, vote, call.Now.Ticks)) continue;
            if (!won.TryGetValue(claim.Executor, out var list)) won[claim.Executor] = list = [];
            list.Add(vote.Attempt);
        }

        foreach (var (executor, attempts) in won)
            call.Send(executor, new LeaseExtended(MajorityTiming.UntilMs(votes.Round, call.Settings.Lease), attempts));
    }

    // A lease isn't renewed if its executor is silent or has been told to stop, because it would only delay the next attempt.
    private bool IsRenewed(AttemptId attempt, ClaimWatch claim) =>
        !claim.StopSent && !claim.HandedBack && !isUndurable(attempt) && call.Now.Since(claim.HeardTicks) <= MajorityTiming.SilenceMax;
}
