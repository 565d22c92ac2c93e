using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Sends the Paxos vote requests of a planner, the node that drives a workflow method's run, to the run's other owners, and counts their
/// votes. Each request has a serial number, and a vote confirms all requests up to its serial. See <c>Proposer</c> for the protocol.
/// </summary>
internal sealed class VoteCollector(
    TurnContext turn, CellStore store, VoterCatchUp catchUp, QuorumPolicy quorums, Voter voter, Repairer repairer, VoterSelector voters)
{
    private static readonly TimeSpan RetryDelayMin = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromSeconds(1);

    private readonly SortedDictionary<WorkflowId, Leadership> _toRequestByRun = [];

    /// <summary>
    /// Schedules a request for the end of this turn, and sets the time of the next retry. Retries back off while there is no progress.
    /// </summary>
    public void RequestVotes(Leadership leadership)
    {
        _toRequestByRun[leadership.Root.Id] = leadership;
        leadership.NextRetryTicks =
            turn.Now.Ticks + Math.Clamp(turn.Now.Since(leadership.LastProgressTicks).Ticks / 2, RetryDelayMin.Ticks, RetryDelayMax.Ticks);
    }

    /// <summary>Like <see cref="RequestVotes"/>, but doesn't change the time of the next retry.</summary>
    public void RequestVotesAgain(Leadership leadership) => _toRequestByRun[leadership.Root.Id] = leadership;

    /// <summary>
    /// Sends the scheduled requests. It must be called after the turn's writes were pushed, so that each request arrives behind the writes
    /// that it refers to.
    /// </summary>
    public void SendRequests()
    {
        if (_toRequestByRun.Count == 0) return;
        foreach (var leadership in _toRequestByRun.Values)
        {
            if (leadership is { IsIdle: false, Stage: not LeadershipStage.Waiting } && IsLate(leadership)) voters.OnRequestLate();
        }

        var requestsByOwner =
            from leadership in _toRequestByRun.Values
            where leadership is { IsIdle: false, Stage: not LeadershipStage.Waiting } && store.Find(leadership.Root.Id) == leadership.Root
            let request = CreateRequest(leadership)
            from owner in UnconfirmedOwners(leadership)
            where owner != turn.Self && !turn.Placement.IsDown(owner) && voters.MustAsk(owner, leadership.Root.Bucket)
            group request by owner;
        foreach (var ownerRequests in requestsByOwner)
        {
            if (Assertions.Enabled)
            {
                Assertions.Check(
                    ownerRequests.All(request => request.Tail.Term.Planner == turn.Self),
                    "a planner requests votes only for its own term");
            }

            voters.PrepareToAsk(ownerRequests.Key, ownerRequests.Select(static request => Buckets.BucketOf(request.Run.Place)));
            foreach (var chunk in ownerRequests.Chunk(TermAsks.CountMax))
                turn.Send(ownerRequests.Key, new TermAsks(turn.Placement.Map.Fingerprint, chunk));
        }

        _toRequestByRun.Clear();
    }

    /// <summary>
    /// Returns the highest serial that a quorum has confirmed, or 0. The quorum must include a voter that has caught up, which means that
    /// it has every entry that was committed on earlier hash rings.
    /// </summary>
    public long HighestConfirmedSerial(Leadership leadership)
    {
        var serials = new List<long>();
        var highestOfCaughtUp = 0L;
        foreach (var owner in turn.Placement.Map.HomeOwners(leadership.Root.Bucket))
        {
            var (serial, hasCaughtUp) = VoteOf(leadership, owner);
            serials.Add(serial);
            if (hasCaughtUp) highestOfCaughtUp = Math.Max(highestOfCaughtUp, serial);
        }

        serials.Sort();
        var quorumSize = quorums.SizeOf(leadership.Root.Bucket);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                2 * quorumSize > serials.Count || turn.Placement.Partner is not null,
                "a quorum is a majority of the owners, except in a cluster of two");
        }

        return quorumSize > serials.Count ? 0 : Math.Min(serials[^quorumSize], highestOfCaughtUp);
    }

    /// <summary>Starts a repair with each owner that has voted for the new term but has writes that this node is still missing.</summary>
    public void FetchFromVoters(Leadership leadership)
    {
        foreach (var owner in leadership.Votes.Keys.Where(owner => VoteOf(leadership, owner).Serial == 0))
            repairer.RepairBucket(owner, leadership.Root.Bucket);
    }

    /// <summary>Returns the home owners that haven't confirmed the latest request, or that hadn't caught up when they did.</summary>
    public IEnumerable<NodeId> UnconfirmedOwners(Leadership leadership) =>
        turn.Placement.Map.HomeOwners(leadership.Root.Bucket).ToArray()
            .Where(owner => VoteOf(leadership, owner) != (leadership.Serial, true));

    private TermAsk CreateRequest(Leadership leadership) => new(
        leadership.Root.Id,
        new EntryRank(leadership.Term, leadership.Tail?.Number ?? 0),
        leadership.Serial,
        new RunReplica(leadership.Root).SeenWrites(store.Writer),
        IsRepeated: IsLate(leadership));

    private bool IsLate(Leadership leadership) => turn.Now.Since(leadership.LastProgressTicks) >= RetryDelayMin;

    // The planner's own vote needn't wait for its disk, because nothing that follows from it leaves the node before the log is durable.
    // While the term is being prepared, a peer's vote counts only once this node has all that the peer has of the run.
    private (long Serial, bool HasCaughtUp) VoteOf(Leadership leadership, NodeId owner)
    {
        if (owner == turn.Self) return voter.MayVoteIn(leadership.Root.Bucket) ? (leadership.Serial, catchUp.IsDone) : default;
        if (!leadership.Votes.TryGetValue(owner, out var received)) return default;
        var isMissingCells = leadership.Stage == LeadershipStage.Preparing
            && !new RunReplica(leadership.Root).Covers(received.Vote.Head, received.Vote.Writes);
        return isMissingCells ? default : (received.Vote.Serial, received.HasCaughtUp);
    }
}
