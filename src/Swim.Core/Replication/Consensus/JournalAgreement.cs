using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Repair;
using Swim.Core.Runs.Journals;

namespace Swim.Core.Agreement;

/// <summary>
/// Puts together the parts that give each run of a workflow method one history. Jobs and flows use none of them. Design:
/// docs/internals/workflow-methods.md.
/// </summary>
internal sealed class JournalAgreement
{
    /// <summary>The code of the refusal that a run's planner gives while too few of its owners are up.</summary>
    public const string NoQuorum = "NO_QUORUM";

    private const int NamedMax = 5;

    // A confirmation that takes less time is not worth telling of.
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

    /// <summary>The runs of this planner that have something to do, and wait for a quorum.</summary>
    public IEnumerable<WorkflowCells> Stalled => Proposer.Busy.Where(IsStalled).Select(static lead => lead.Root);

    /// <summary>Says for whom a run has to wait, and what can be done. Returns null unless it lacks a quorum.</summary>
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

    /// <summary>Returns the refusal for a change of a run that lacks a quorum, or null.</summary>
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

    /// <summary>Where writes spread by gossip, a question overtakes them. So it is repeated when an owner has them.</summary>
    public void OnAcked(int bucket)
    {
        if (!_call.Gossips(bucket)) return;
        foreach (var lead in Proposer.BusyIn(bucket)) _ballots.AskAgain(lead);
    }

    /// <summary>Takes the messages that concern it, and passes over any other.</summary>
    public void OnMessage(NodeId from, PeerMessage message)
    {
        if (message is TermAsks asks) _voter.OnAsks(from, asks);
        else if (message is TermVotes votes) Proposer.OnVotes(from, votes);
        else if (message is RepairOpen { IsOfDrainingPartner: false }) _quorums.OnRepairOpened(from);
    }

    /// <summary>The turn's record has been made and pushed.</summary>
    public void EndTurn() => _ballots.Send();

    private bool IsStalled(Leadership lead) => !_quorums.IsReachable(lead.Root.Bucket) || _call.Now.Since(lead.ProgressTicks) >= Patience;

    private string OfDown(string need, List<NodeId> down) => down is [var first, ..]
        ? $"{need}. Down or cut off: {NamesOf(down)}. Bring {_call.Placement.NameOf(first)} back, or remove it with "
            + $"'{_copied.RemovalOf(first)}' if it is gone for good."
        : $"{need}, and no member owns it.";

    private string NamesOf(IEnumerable<NodeId> members) => string.Join(", ", members.Take(NamedMax).Select(_call.Placement.NameOf));
}
