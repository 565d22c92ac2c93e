using Swim.Core.Placement;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Remembers the members with which this node has completed a repair (anti-entropy) exchange since it started. After such a repair, this
/// node has everything that the member stored for it. That decides, for example, whether one node of two may answer lookups alone, and
/// whether a member can be removed safely. The partner is the other member of a two-member cluster.
/// </summary>
internal sealed class RepairedPeerTracker(TurnContext turn)
{
    private static readonly TimeSpan PartnerTimeout = TimeSpan.FromSeconds(30);

    // The peer's epoch, which increases with each of its starts, and the ring's fingerprint at the last repair. Both are zero if the peer
    // has gone down and returned since.
    private readonly SortedDictionary<NodeId, (ulong Epoch, ulong Ring)> _lastRepairByPeer = [];
    private readonly SortedSet<NodeId> _repairedSinceRemoval = [];

    // The members that have started, or have been unreachable without a graceful shutdown, since this node last repaired with them.
    private readonly HashSet<NodeId> _outOfStep = [];

    // The time when `AwaitsPartner` gives up. It is null before the first placement, and in the past if no peer was up then.
    private long? _partnerDeadlineTicks;

    private NodeId? _partnerRepairedBeforeStart;

    /// <summary>True once this node has repaired with any member, even a member that has gone since.</summary>
    public bool HasAny { get; private set; }

    /// <summary>The members that have returned after being down, and haven't been repaired with since.</summary>
    public IEnumerable<NodeId> Unrepaired =>
        _lastRepairByPeer.Where(static repair => repair.Value == default).Select(static repair => repair.Key);

    /// <summary>
    /// True shortly after this node has started in a two-member cluster, until it has repaired with its partner. If the partner stopped
    /// during this time, this node couldn't answer alone.
    /// </summary>
    public bool AwaitsPartner =>
        !HasAny && turn.Now.Ticks < _partnerDeadlineTicks && turn.Placement.Partner is { } partner && !turn.Placement.IsDown(partner);

    public bool HasRepairedWith(NodeId peer) => _lastRepairByPeer.ContainsKey(peer);

    /// <summary>
    /// Returns true if this node has repaired with the peer since it started, or if the peer is its partner and has been shut down since a
    /// repair before that.
    /// </summary>
    public bool HasCopiedWorkOf(NodeId peer) => HasRepairedWith(peer) || peer == _partnerRepairedBeforeStart;

    /// <summary>
    /// Returns true if this node has repaired with the peer since a dead member was last removed. Data that only the peer and the removed
    /// member stored has a single copy until then.
    /// </summary>
    public bool HasRepairedSinceRemoval(NodeId peer) => _repairedSinceRemoval.Contains(peer);

    /// <summary>Returns true if the peer has shut down gracefully, and isn't known to have worked alone since the last repair.</summary>
    public bool IsStoppedAndRepaired(NodeId peer) =>
        _lastRepairByPeer.TryGetValue(peer, out var repair) && repair == (turn.Placement.EpochOf(peer), turn.Placement.Map.Fingerprint)
        && turn.Placement.WasStopped(peer, repair.Epoch);

    /// <summary>
    /// Returns true if the peer has shut down gracefully, and this node has no sign that it missed any of the peer's work. Unlike
    /// <see cref="IsStoppedAndRepaired"/>, this includes a peer that had already stopped when this node first knew of it.
    /// </summary>
    public bool HasStoppedInStep(NodeId peer) => HasStopped(peer) && !_outOfStep.Contains(peer);

    /// <summary>
    /// Returns true if a member that is down can be removed without <c>--force</c>. That requires a live majority, or a partner that has
    /// shut down gracefully and whose data is here.
    /// </summary>
    public bool MayRemove(NodeId member) =>
        turn.Placement.LiveMembers * 2 > turn.Placement.Map.Members.Length
        || (member == turn.Placement.Partner && turn.Placement.Map.Replicas > 1 && IsStoppedAndRepaired(member));

    /// <summary>Returns the command line that an operator can use to remove the member.</summary>
    public string RemovalCommandFor(NodeId member) => MayRemove(member) ? $"swim remove {member}" : $"swim remove --force {member}";

    /// <summary>Records that this node may act without its partner, which had shut down gracefully after a repair.</summary>
    public void OnPartnerStillStopped(NodeId partner) => _partnerRepairedBeforeStart = partner;

    public void OnRepairCompleted(NodeId peer, ulong ring)
    {
        _lastRepairByPeer[peer] = (turn.Placement.EpochOf(peer), ring);
        _repairedSinceRemoval.Add(peer);
        if (!turn.Placement.IsDown(peer)) _outOfStep.Remove(peer);
        HasAny = true;
    }

    /// <summary>
    /// Handles a change of the members. The peers that have <paramref name="returned"/> may bring new work, so earlier repairs with them
    /// are outdated.
    /// </summary>
    public void OnPlacement(PlacementView? previous, List<NodeId> returned)
    {
        var hasRemoval = previous?.OtherHolders.Any(member => previous.IsDown(member) && turn.Placement.HasLeft(member)) == true;
        if (hasRemoval) _repairedSinceRemoval.Clear();
        _repairedSinceRemoval.RemoveWhere(peer => turn.Placement.Find(peer) is null);
        _partnerDeadlineTicks ??= turn.Placement.LivePeers.Any() ? turn.Now.After(PartnerTimeout) : long.MinValue;
        foreach (var peer in returned.Where(HasRepairedWith)) _lastRepairByPeer[peer] = default;
        foreach (var peer in _lastRepairByPeer.Keys.Where(peer => turn.Placement.Find(peer) is null).ToList())
            _lastRepairByPeer.Remove(peer);

        // The member list keeps those that have left, but they store no work anymore.
        _outOfStep.RemoveWhere(peer => turn.Placement.Find(peer) is null || turn.Placement.HasLeft(peer));
        _outOfStep.UnionWith(returned.Concat(turn.Placement.OtherHolders.Where(peer => MayHaveWorkedUnseen(peer, previous))));
    }

    private bool HasStopped(NodeId peer) => turn.Placement.WasStopped(peer, turn.Placement.EpochOf(peer));

    private bool MayHaveWorkedUnseen(NodeId peer, PlacementView? previous) => previous?.Find(peer) is { } earlier
        ? earlier.Epoch != turn.Placement.EpochOf(peer) || (turn.Placement.IsDown(peer) && !HasStopped(peer))
        : !HasStopped(peer);
}
