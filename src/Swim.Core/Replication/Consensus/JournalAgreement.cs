using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Repair;
using Swim.Core.Runs.Journals;

namespace Swim.Core.Agreement;

/// <summary>
/// The entry point of the consensus protocol that gives each run of a workflow method a single journal. It creates the components, routes
/// their messages, and explains to users why a run is waiting for a quorum. Jobs and flows don't use consensus. See <c>Proposer</c> for the
/// protocol, and docs/internals/workflow-methods.md.
/// </summary>
internal sealed class JournalAgreement
{
    /// <summary>The error code with which a run's planner rejects a change while too few of the run's owners are up.</summary>
    public const string NoQuorum = "NO_QUORUM";

    private const int NamedMax = 5;

    // A run that has waited less than this for a confirmation isn't reported as stalled.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly ReplicaCall _call;
    private readonly CopiedPeers _copied;
    private readonly CatchUp _catchUp;
    private readonly Quorums _quorums;
    private readonly Voter _voter;
    private readonly Ballots _ballots;

    public JournalAgreement(
        ReplicaCall call, CellStore store, CellWriter writes, Replicator replicator, Predicate<int> isComplete, Predicate<int> plans)
    {
        _call = call;
        _copied = replicator.Copied;
        _catchUp = new CatchUp(call, store, replicator.Repairer);
        _quorums = new Quorums(call);
        _voter = new Voter(call, store, _catchUp, replicator.Repairer, isComplete);
        _ballots = new Ballots(call, store, _catchUp, _quorums, _voter, replicator.Repairer);
        Proposer = new Proposer(call, store, writes, _catchUp, _quorums, _ballots, plans);
    }

    public Proposer Proposer { get; }

    /// <summary>The runs that this node plans, that have work to do, and that are waiting for a quorum.</summary>
    public IEnumerable<WorkflowCells> Stalled => Proposer.Busy.Where(IsStalled).Select(static lead => lead.Root);

    /// <summary>
    /// Returns a message that says which members a run is waiting for and what the operator can do, or null if the run doesn't lack a
    /// quorum.
    /// </summary>
    public string? WhyStalled(WorkflowCells root)
    {
        var placement = _call.Placement;
        if (!_quorums.IsReachable(root.Bucket))
            return OfDown("A workflow method needs most of its owners", [.. placement.Map.HomeOwners(root.Bucket).ToArray().Where(placement.IsDown)]);
        if (Proposer.FindBusy(root.Id) is not { } lead || !IsStalled(lead)) return null;
        if (root.Method!.Journal.IsBehind)
            return "A firm decision of this run is on no owner that answers. Bring back the owners that are down, or cancel it with --force.";
        return placement.OtherHolders.Where(placement.IsDown).ToList() is [_, ..] down
            ? OfDown("After a start or a change of members, a workflow method needs every member that may have its last decision", down)
            : $"A workflow method needs most of its owners. Not confirmed yet by: {NamesOf(_ballots.Unconfirmed(lead))}. "
                + "They may be hard to reach, copying data, or short of memory or disk space.";
    }

    /// <summary>Returns the rejection for a change to a run that lacks a quorum, or null.</summary>
    public Refused? WhyNotChange(WorkflowCells root) =>
        WhyStalled(root) is { } why ? new Refused(RefusalReason.Unavailable, NoQuorum, why) { RetryAfter = TimeSpan.FromSeconds(1) } : null;

    public void OnPlacement()
    {
        _catchUp.OnPlacement();
        _quorums.OnPlacement();
    }

    public void OnCopied(NodeId peer, ulong ring)
    {
        _catchUp.OnCopied(peer, ring);
        _quorums.OnCopied(peer);
    }

    /// <summary>
    /// Repeats the bucket's vote requests when an owner has acknowledged its writes. That is needed only with gossip, where a request can
    /// arrive before the writes that it refers to.
    /// </summary>
    public void OnAcked(int bucket)
    {
        if (!_call.Gossips(bucket)) return;
        foreach (var lead in Proposer.BusyIn(bucket)) _ballots.AskAgain(lead);
    }

    /// <summary>Handles a consensus message or the start of a peer's repair, and ignores any other message.</summary>
    public void OnMessage(NodeId from, PeerMessage message)
    {
        if (message is TermAsks asks) _voter.OnAsks(from, asks);
        else if (message is TermVotes votes) Proposer.OnVotes(from, votes);
        else if (message is RepairOpen { IsOfDrainingPartner: false }) _quorums.OnRepairOpened(from);
    }

    /// <summary>Sends the turn's vote requests. It must be called after the turn's log record has been pushed.</summary>
    public void EndTurn() => _ballots.Send();

    private bool IsStalled(Leadership lead) => !_quorums.IsReachable(lead.Root.Bucket) || _call.Now.Since(lead.ProgressTicks) >= Patience;

    private string OfDown(string need, List<NodeId> down) => down is [var first, ..]
        ? $"{need}. Down or cut off: {NamesOf(down)}. Bring {_call.Placement.NameOf(first)} back, or remove it with "
            + $"'{_copied.RemovalOf(first)}' if it is gone for good."
        : $"{need}, and no member owns it.";

    private string NamesOf(IEnumerable<NodeId> members) => string.Join(", ", members.Take(NamedMax).Select(_call.Placement.NameOf));
}
