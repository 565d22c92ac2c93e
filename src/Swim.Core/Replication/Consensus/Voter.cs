using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Repair;
using Swim.Core.Runs.Journals;

namespace Swim.Core.Agreement;

/// <summary>
/// The acceptor of the consensus protocol for workflow method journals (see <c>Proposer</c>). It runs on each home owner, and responds to a
/// planner's vote requests. It has no state of its own: terms and entries are cells, and the kernel sends a vote only after those cells are
/// on disk.
/// </summary>
internal sealed class Voter(ReplicaCall call, CellStore store, CatchUp catchUp, Repairer repairer, Predicate<int> isComplete)
{
    public bool MayVoteIn(int bucket) => catchUp.MayVote && call.Placement.Map.IsHomeOwner(bucket, call.Self) && isComplete(bucket);

    public void OnAsks(NodeId planner, TermAsks asks)
    {
        if (asks.Ring != call.Placement.Map.Fingerprint) return;
        catchUp.Hasten();
        if (Assertions.Enabled) Assertions.Check(!catchUp.IsDone || catchUp.MayVote, "a node that reports that it has caught up may vote");
        var votes = asks.Asks.Select(ask => VoteOn(planner, ask)).OfType<TermVote>().ToList();
        if (votes.Count > 0) call.Send(planner, new TermVotes(asks.Ring, catchUp.IsDone, votes));
    }

    private TermVote? VoteOn(NodeId planner, TermAsk ask)
    {
        var bucket = Buckets.BucketOf(ask.Run.Place);
        if (!MayVoteIn(bucket)) return null;
        var vote = store.Find(ask.Run) is { Method: not null } root ? VoteOn(root, ask) : null;
        if (vote is null && ask.IsRepeated) repairer.Mend(planner, bucket);
        return vote;
    }

    /// <summary>
    /// Returns a rejection if a higher term is known, a confirmation if all requested writes are here, or null if some are missing. Before
    /// the term's first entry, the vote also lists this node's writes for the planner to fetch.
    /// </summary>
    private TermVote? VoteOn(WorkflowCells root, TermAsk ask)
    {
        using var holding = root.TakeInHand();
        var copy = new RunCopy(root);
        var term = copy.Term;
        if (term.CompareTo(ask.Tail.Term) > 0) return new TermVote(ask.Run, term, 0, default, []);

        var hasEntry = ask.Tail.Number > 0;
        if (term != ask.Tail.Term || !copy.Has(hasEntry ? ask.Tail : default, ask.Writes)) return null;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                catchUp.MayVote && call.Placement.Map.IsHomeOwner(root.Bucket, call.Self),
                "only a home owner that is allowed to vote confirms a request");
        }
        return new TermVote(ask.Run, term, ask.Serial, copy.Head, hasEntry ? [] : copy.Writes(store.Writer));
    }
}
