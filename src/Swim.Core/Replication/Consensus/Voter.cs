using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>
/// The Paxos acceptor for the journals of workflow methods (see <c>Proposer</c>). It runs on each home owner (regular replica) of a run,
/// and responds to the vote requests of the run's planner. It has no state of its own: terms (ballots) and entries are replicated cells,
/// and the kernel sends a vote only after those cells are on disk.
/// </summary>
internal sealed class Voter(TurnContext turn, CellStore store, VoterCatchUp catchUp, Repairer repairer, Predicate<int> isComplete)
{
    public bool MayVoteIn(int bucket) => catchUp.MayVote && turn.Placement.Map.IsHomeOwner(bucket, turn.Self) && isComplete(bucket);

    public void OnVoteRequests(NodeId planner, TermAsks message)
    {
        if (message.Ring != turn.Placement.Map.Fingerprint) return;
        catchUp.Expedite();
        if (Assertions.Enabled) Assertions.Check(!catchUp.IsDone || catchUp.MayVote, "a node that reports that it has caught up may vote");
        var votes = message.Asks.Select(request => VoteOn(planner, request)).OfType<TermVote>().ToList();
        if (votes.Count > 0) turn.Send(planner, new TermVotes(message.Ring, catchUp.IsDone, votes));
    }

    private TermVote? VoteOn(NodeId planner, TermAsk request)
    {
        var bucket = Buckets.BucketOf(request.Run.Place);
        if (!MayVoteIn(bucket)) return null;
        var vote = store.Find(request.Run) is { Method: not null } root ? VoteOn(root, request) : null;
        if (vote is null && request.IsRepeated) repairer.RepairBucket(planner, bucket);
        return vote;
    }

    /// <summary>
    /// Returns a rejection if a higher term is known, a confirmation if all requested writes are here, or null if some are missing. Before
    /// the term's first entry, the vote also lists this node's writes for the planner to fetch.
    /// </summary>
    private TermVote? VoteOn(WorkflowCells root, TermAsk request)
    {
        using var workScope = root.BeginWorkScope();
        var replica = new RunReplica(root);
        var term = replica.Term;

        // A rejection reports only the higher term. It has the serial 0, no head and no writes.
        if (term.CompareTo(request.Tail.Term) > 0) return new TermVote(request.Run, term, 0, default, []);

        var hasEntry = request.Tail.Number > 0;
        if (term != request.Tail.Term || !replica.Covers(hasEntry ? request.Tail : default, request.Writes)) return null;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                catchUp.MayVote && turn.Placement.Map.IsHomeOwner(root.Bucket, turn.Self),
                "only a home owner that is allowed to vote confirms a request");
        }

        return new TermVote(request.Run, term, request.Serial, replica.Head, hasEntry ? [] : replica.SeenWrites(store.Writer));
    }
}
