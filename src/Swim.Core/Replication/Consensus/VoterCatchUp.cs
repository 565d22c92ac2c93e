using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Decides whether this node may vote on the journals of workflow methods. Quorums on two different rings need not overlap. So after a
/// start or a ring change, a node first catches up by repairing with the other members on the new ring. It then has every entry that was
/// committed before, and those members have stopped voting on the old ring.
/// </summary>
/// <remarks>
/// The members that may have voted since this node last caught up are listed in its <c>VoterRoll</c>, which is stored in the log. See
/// "Quorums of two rings" in docs/internals/workflow-methods.md.
/// </remarks>
internal sealed class VoterCatchUp(TurnContext turn, CellStore store, Repairer repairer)
{
    // The saved member list can be older than the log, so the roll can name an unknown member. Such a member is either heard from within
    // this time, or the cluster has forgotten it.
    private static readonly TimeSpan UnknownMemberTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ExpeditePeriod = TimeSpan.FromMilliseconds(200);

    private readonly HashSet<NodeId> _repairedPeers = [];
    private ulong? _ring;
    private long _startedTicks;
    private long _nextExpediteTicks = long.MinValue;

    /// <summary>A counter that increases with each change of the ring.</summary>
    public int RingGeneration { get; private set; }

    /// <summary>
    /// True once this node has every entry that was committed on earlier rings. Every quorum needs at least one such voter.
    /// </summary>
    public bool IsDone { get; private set; }

    /// <summary>
    /// True once this node has caught up. A new node may also vote earlier, if it is only waiting for members that can't have formed a
    /// quorum as far as it knows.
    /// </summary>
    public bool MayVote { get; private set; }

    /// <summary>True if repairs with all members that are up won't suffice. One that is down must return, or be removed.</summary>
    public bool IsBlocked =>
        !IsDone && !StatusWith([.. UnrepairedMembers.Where(member => !IsAwaited(member.Id) || turn.Placement.IsDown(member.Id))]).IsDone;

    /// <summary>The members with which this node still has to repair.</summary>
    public IEnumerable<NodeId> AwaitedMembers => IsDone ? [] : UnrepairedMembers.Select(static member => member.Id).Where(IsAwaited);

    private IEnumerable<(NodeId Id, int Owners)> UnrepairedMembers =>
        store.VoterRoll.Members.Where(member => !_repairedPeers.Contains(member.Id));

    private int OwnerCount => Math.Min(turn.Placement.Map.Replicas, turn.Placement.Map.Members.Length);

    public void OnPlacement()
    {
        var isStart = _ring is null;
        if (isStart) _startedTicks = turn.Now.Ticks;
        if (_ring != turn.Placement.Map.Fingerprint)
        {
            _ring = turn.Placement.Map.Fingerprint;
            _repairedPeers.Clear();
            RingGeneration++;
            IsDone = false;
        }

        if (IsDone) return;

        // A node whose disk was damaged or emptied may have lost its votes, so each other member may have the only copy.
        var mayHaveLostVotes = (isStart && store.IsDamaged) || (!store.VoterRoll.HasCaughtUp && turn.Placement.Epoch > 1);

        // A member that has left since the last catch-up may have voted before it left.
        var leftSinceCatchUp = store.VoterRoll.HasCaughtUp ? turn.Placement.LeftMembers.Except(store.VoterRoll.FormerMembers) : [];

        // Each member is recorded with the fewest owners that a bucket had in its time, which tells how small a quorum could be.
        var members = store.VoterRoll.Members.Concat(
            turn.Placement.OtherHolders.Concat(leftSinceCatchUp).Select(id => (Id: id, mayHaveLostVotes ? 1 : OwnerCount)));
        store.SetVoterRoll(store.VoterRoll with { Members = [.. members.Order().DistinctBy(static member => member.Id)] });
        Evaluate();
    }

    /// <summary>Records that a repair has fetched everything that the peer stored, while both nodes used this ring.</summary>
    public void OnRepairCompleted(NodeId peer, ulong ring)
    {
        if (!IsDone && ring == _ring && _repairedPeers.Add(peer)) Evaluate();
    }

    /// <summary>
    /// Starts the outstanding repairs now, because a vote is needed. They would otherwise wait for the background schedule.
    /// </summary>
    public void Expedite()
    {
        if (IsDone || turn.Now.Ticks < _nextExpediteTicks) return;
        _nextExpediteTicks = turn.Now.After(ExpeditePeriod);
        Evaluate();
        foreach (var peer in AwaitedMembers.Where(peer => !turn.Placement.IsDown(peer))) repairer.Open(peer);
    }

    private VoterRoll NewRoll()
    {
        var placement = turn.Placement;
        var leavers = placement.OtherHolders.Where(id => placement.Find(id)!.Meta.IsLeaving && _repairedPeers.Contains(id))
            .Except(placement.Map.Members.ToArray().Select(static member => member.Id)).ToList();
        var members = placement.OtherHolders.Except(leavers).Order().Select(id => (id, OwnerCount));

        // The leaving members can't vote anymore, because they are off the ring.
        return store.VoterRoll with
        {
            HasCaughtUp = placement.OtherHolders.Any(),
            Members = [.. members],
            FormerMembers = [.. placement.LeftMembers.Concat(leavers).Order()],
        };
    }

    private bool IsAwaited(NodeId member) => turn.Placement.Find(member) is null
        ? store.System.Removals.Find(member) is null && turn.Now.Since(_startedTicks) < UnknownMemberTimeout
        : !turn.Placement.HasLeft(member);

    private void Evaluate()
    {
        (MayVote, IsDone) = StatusWith([.. UnrepairedMembers]);
        if (IsDone) store.SetVoterRoll(NewRoll());
    }

    // A member can be skipped if it can't have been part of a quorum that this node doesn't know of. That is the case if all unrepaired
    // members together, including those that are gone, are fewer than half of the owners.
    private (bool MayVote, bool IsDone) StatusWith(List<(NodeId Id, int Owners)> unrepaired)
    {
        var awaited = unrepaired.FindAll(member => IsAwaited(member.Id));
        var mayVote = awaited.TrueForAll(member => 2 * unrepaired.Count < member.Owners);
        return (mayVote, awaited.Count == 0 || (mayVote && store.VoterRoll.HasCaughtUp));
    }
}
