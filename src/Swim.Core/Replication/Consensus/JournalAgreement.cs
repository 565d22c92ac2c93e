using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>
/// The entry point of the consensus protocol that gives each run of a workflow method (a workflow written as code) a single journal of its
/// decisions. It creates the components, routes their messages, and explains to users why a run is waiting for a quorum. Jobs and flows
/// don't use consensus. See <c>Proposer</c> for the protocol, and docs/internals/workflow-methods.md.
/// </summary>
internal sealed class JournalAgreement
{
    // Error: NO_QUORUM (unavailable). Too few owners of a workflow method's run are up. Or a node has stored a cancellation, but reaches
    // no majority of the members, which may still run the job.
    // Remedy: [Start the missing nodes](docs/operations/troubleshooting.md#a-workflow-method-waits), and retry.
    /// <summary>The error code with which a run's planner rejects a change while too few of the run's owners are up.</summary>
    public const string NoQuorum = "NO_QUORUM";

    private const int NamedMembersMax = 5;

    // A run that has waited less than this for a confirmation isn't reported as stalled.
    private static readonly TimeSpan StallThreshold = TimeSpan.FromSeconds(5);

    private readonly TurnContext _turn;
    private readonly RepairedPeerTracker _repairedPeers;
    private readonly VoterCatchUp _catchUp;
    private readonly QuorumPolicy _quorums;
    private readonly Voter _voter;
    private readonly VoteCollector _voteCollector;

    public JournalAgreement(
        TurnContext turn, CellStore store, CellWriter writes, Replicator replicator, Predicate<int> isComplete, Predicate<int> plans)
    {
        _turn = turn;
        _repairedPeers = replicator.RepairedPeers;
        _catchUp = new VoterCatchUp(turn, store, replicator.Repairer);
        _quorums = new QuorumPolicy(turn, store, _catchUp, replicator.Readiness, _repairedPeers);
        _voter = new Voter(turn, store, _catchUp, replicator.Repairer, isComplete);
        var voters = new VoterSelector(turn, _catchUp, replicator.Pusher);
        _voteCollector = new VoteCollector(turn, store, _catchUp, _quorums, _voter, replicator.Repairer, voters);
        Proposer = new Proposer(turn, store, writes, _catchUp, _quorums, _voteCollector, plans);
        Checker = new QuorumChecker(turn, store, _catchUp, _quorums, replicator.Repairer, voters, isComplete);
    }

    public Proposer Proposer { get; }

    /// <summary>Runs the quorum checks of all other workflows, which rely on the same quorums.</summary>
    public QuorumChecker Checker { get; }

    /// <summary>The runs that this node plans, that have work to do, and that are waiting for a quorum.</summary>
    public IEnumerable<WorkflowCells> StalledRuns => Proposer.Busy.Where(IsStalled).Select(static leadership => leadership.Root);

    /// <summary>
    /// Returns a message that says which members a run is waiting for and what the operator can do, or null if the run doesn't lack a
    /// quorum.
    /// </summary>
    public string? FindStallReason(WorkflowCells root)
    {
        var placement = _turn.Placement;
        if (!_quorums.IsReachable(root.Bucket))
            return DescribeDownMembers(
                "A workflow method needs most of its owners", [.. placement.Map.HomeOwners(root.Bucket).ToArray().Where(placement.IsDown)]);
        if (Proposer.FindBusy(root.Id) is not { } leadership || !IsStalled(leadership)) return null;
        if (root.Method!.Journal.IsBehind)
            return "A firm decision of this run is on no owner that answers. Bring back the owners that are down, or cancel it with --force.";
        return placement.OtherHolders.Where(placement.IsDown).ToList() is [_, ..] down
            ? DescribeDownMembers(
                "After a start or a change of members, a workflow method needs every member that may have its last decision", down)
            : $"A workflow method needs most of its owners. Not confirmed yet by: {NamesOf(_voteCollector.UnconfirmedOwners(leadership))}. "
                + "They may be hard to reach, copying data, or short of memory or disk space.";
    }

    /// <summary>Returns the rejection for a change to a run that lacks a quorum, or null.</summary>
    public Refused? ValidateChange(WorkflowCells root) =>
        FindStallReason(root) is { } reason
            ? new Refused(RefusalReason.Unavailable, NoQuorum, reason) { RetryAfter = TimeSpan.FromSeconds(1) }
            : null;

    /// <summary>Returns the buckets in which too few owners are up for a quorum.</summary>
    public BucketSet BucketsWithoutQuorum() => BucketSet.Where(bucket => !_quorums.IsReachable(bucket));

    public void OnPlacement()
    {
        _catchUp.OnPlacement();
        _quorums.OnPlacement();
        Checker.OnPlacement();
    }

    public void OnTick() => _quorums.OnTick();

    public void OnRepairCompleted(NodeId peer, ulong ring)
    {
        _catchUp.OnRepairCompleted(peer, ring);
        _quorums.OnRepairCompleted(peer);
        Checker.OnRepairCompleted(peer, ring);
    }

    /// <summary>
    /// Repeats the bucket's vote requests when an owner has acknowledged its writes. That is needed only with gossip, where a request can
    /// arrive before the writes that it refers to.
    /// </summary>
    public void OnAcked(int bucket)
    {
        if (!_turn.UsesGossip(bucket)) return;
        Checker.OnGossipAcked(bucket);
        foreach (var leadership in Proposer.BusyIn(bucket)) _voteCollector.RequestVotesAgain(leadership);
    }

    /// <summary>
    /// Handles a consensus message or the start of a peer's repair, and notes the sender of any other message. A peer that opens a repair
    /// is up again, unless it sent the message while it was shutting down.
    /// </summary>
    public void OnMessage(NodeId from, PeerMessage message)
    {
        _quorums.OnHeardFrom(from);
        if (message is TermAsks asks) _voter.OnVoteRequests(from, asks);
        else if (message is TermVotes votes) Proposer.OnVotes(from, votes);
        else if (message is RepairOpen { IsOfDrainingPartner: false }) _quorums.OnRepairOpened(from);
        else Checker.OnMessage(from, message);
    }

    /// <summary>Sends the turn's vote requests. It must be called after the turn's log record has been pushed.</summary>
    public void EndTurn()
    {
        _voteCollector.SendRequests();
        Checker.EndTurn();
    }

    private bool IsStalled(Leadership leadership) =>
        !_quorums.IsReachable(leadership.Root.Bucket) || _turn.Now.Since(leadership.LastProgressTicks) >= StallThreshold;

    private string DescribeDownMembers(string requirement, List<NodeId> down) => down is [var first, ..]
        ? $"{requirement}. Down or cut off: {NamesOf(down)}. Bring {_turn.Placement.NameOf(first)} back, or remove it with "
            + $"'{_repairedPeers.RemovalCommandFor(first)}' if it is gone for good."
        : $"{requirement}, and no member owns it.";

    private string NamesOf(IEnumerable<NodeId> members) => string.Join(", ", members.Take(NamedMembersMax).Select(_turn.Placement.NameOf));
}
