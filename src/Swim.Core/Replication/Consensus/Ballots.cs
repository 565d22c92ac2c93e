using Swim.Core.Cells;
using Swim.Core.Cells.Journals;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Repair;

namespace Swim.Core.Agreement;

/// <summary>
/// Sends a planner's vote requests to the other owners of a workflow method's run, and counts their votes. Each request has a serial
/// number, and a vote confirms all requests up to its serial. See <c>Proposer</c> for the protocol.
/// </summary>
internal sealed class Ballots(ReplicaCall call, CellStore store, CatchUp catchUp, Quorums quorums, Voter voter, Repairer repairer)
{
    private static readonly TimeSpan RepeatMin = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan RepeatMax = TimeSpan.FromSeconds(1);

    private readonly SortedDictionary<WorkflowId, Leadership> _toAsk = [];

    /// <summary>
    /// Schedules a request for the end of this turn, and sets the time of the next retry. Retries back off while there is no progress.
    /// </summary>
    public void Ask(Leadership lead)
    {
        _toAsk[lead.Root.Id] = lead;
        lead.RepeatTicks = call.Now.Ticks + Math.Clamp(call.Now.Since(lead.ProgressTicks).Ticks / 2, RepeatMin.Ticks, RepeatMax.Ticks);
    }

    /// <summary>Like <see cref="Ask"/>, but doesn't change the time of the next retry.</summary>
    public void AskAgain(Leadership lead) => _toAsk[lead.Root.Id] = lead;

    /// <summary>
    /// Sends the scheduled requests. It must be called after the turn's writes were pushed, so that each request arrives behind the writes
    /// that it refers to.
    /// </summary>
    public void Send()
    {
        if (_toAsk.Count == 0) return;
        var asks =
            from lead in _toAsk.Values
            where lead is { IsIdle: false, Stage: not LeadershipStage.Waiting } && store.Find(lead.Root.Id) == lead.Root
            let ask = QuestionOf(lead)
            from owner in Unconfirmed(lead)
            where owner != call.Self && !call.Placement.IsDown(owner)
            group ask by owner;
        foreach (var ofOwner in asks)
        {
            if (Assertions.Enabled)
                Assertions.Check(ofOwner.All(ask => ask.Tail.Term.Planner == call.Self), "a planner requests votes only for its own term");
            foreach (var part in ofOwner.Chunk(TermAsks.CountMax)) call.Send(ofOwner.Key, new TermAsks(call.Placement.Map.Fingerprint, part));
        }

        _toAsk.Clear();
    }

    /// <summary>
    /// Returns the highest serial that a quorum has confirmed, or 0. The quorum must include a voter that has caught up with earlier rings.
    /// </summary>
    public long Count(Leadership lead)
    {
        var serials = new List<long>();
        var ofCaughtUp = 0L;
        foreach (var owner in call.Placement.Map.HomeOwners(lead.Root.Bucket))
        {
            var (serial, hasCaughtUp) = VoteOf(lead, owner);
            serials.Add(serial);
            if (hasCaughtUp) ofCaughtUp = Math.Max(ofCaughtUp, serial);
        }

        serials.Sort();
        var size = quorums.SizeOf(lead.Root.Bucket);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                2 * size > serials.Count || call.Placement.Partner is not null,
                "a quorum is a majority of the owners, except in a cluster of two");
        }
        return size > serials.Count ? 0 : Math.Min(serials[^size], ofCaughtUp);
    }

    /// <summary>Starts a repair with each owner that has voted for the new term but has writes that this node is still missing.</summary>
    public void Fetch(Leadership lead)
    {
        foreach (var owner in lead.Votes.Keys.Where(owner => VoteOf(lead, owner).Serial == 0)) repairer.Mend(owner, lead.Root.Bucket);
    }

    /// <summary>Returns the home owners that haven't confirmed the latest request, or that hadn't caught up when they did.</summary>
    public IEnumerable<NodeId> Unconfirmed(Leadership lead) =>
        call.Placement.Map.HomeOwners(lead.Root.Bucket).ToArray().Where(owner => VoteOf(lead, owner) != (lead.Serial, true));

    private TermAsk QuestionOf(Leadership lead) => new(
        lead.Root.Id,
        new EntryRank(lead.Term, lead.Tail?.Number ?? 0),
        lead.Serial,
        new RunCopy(lead.Root).Writes(store.Writer),
        IsRepeated: call.Now.Since(lead.ProgressTicks) >= RepeatMin);

    // The planner's own vote needn't wait for its disk, because nothing that follows from it leaves the node before the log is durable.
    // While the term is being prepared, a peer's vote counts only once this node has all that the peer has of the run.
    private (long Serial, bool HasCaughtUp) VoteOf(Leadership lead, NodeId owner)
    {
        if (owner == call.Self) return voter.MayVoteIn(lead.Root.Bucket) ? (lead.Serial, catchUp.IsDone) : default;
        if (!lead.Votes.TryGetValue(owner, out var said)) return default;
        var lacksCells = lead.Stage == LeadershipStage.Preparing && !new RunCopy(lead.Root).Has(said.Vote.Head, said.Vote.Writes);
        return lacksCells ? default : (said.Vote.Serial, said.HasCaughtUp);
    }
}
