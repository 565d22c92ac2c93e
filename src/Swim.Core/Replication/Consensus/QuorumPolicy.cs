using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Determines how many of a bucket's home owners (its regular replicas) must confirm a write to a workflow method's journal. Normally that
/// is a majority. In a two-member cluster, one node is enough while its partner, the other member, is shut down gracefully, so that runs
/// continue during a deployment. See "One of two" in docs/internals/workflow-methods.md.
/// </summary>
/// <remarks>
/// At most one of the two may act alone, and it must have everything that the other has committed alone.
/// <list type="number">
/// <item>A node becomes a candidate when it completes a repair with its partner. That is kept only in memory, and ends when the node
/// begins to drain. The announcement of a drain doesn't wait for the log, so a stored candidacy could outlive it.</item>
/// <item>A candidate that sees its partner shut down gets the permission to act alone. Its partner is then no candidate. If both drain at
/// once, at least one sees its own drain first, and so gets no permission.</item>
/// <item>The permission is stored in the log (<see cref="VoterRoll.StoppedPartner"/>), and outlasts this node's drain, crash and restart.
/// The partner can't take advantage of those, because it needs a repair with this node to become a candidate.</item>
/// <item>The node gives the permission up when its partner opens that repair. The response waits until the log has that change.</item>
/// <item>A log that is damaged, or older than the partner's latest start, may lack that change. Its permission is void. So is the
/// permission of an earlier process once the partner is heard from, because the log may be an old copy.</item>
/// </list>
/// </remarks>
internal sealed class QuorumPolicy(
    TurnContext turn, CellStore store, VoterCatchUp catchUp, Readiness readiness, RepairedPeerTracker repairedPeers)
{
    // This is set while this node is a candidate: it has everything that its partner may have committed alone, and the partner has had no
    // reason to act alone since.
    private NodeId? _repairedPartner;
    private bool _hasStarted;

    // True if this process has stored the permission, as opposed to finding it in the log.
    private bool _hasEarnedPermission;

    private bool MayActAlone => HasSeenPartnerStop || MayUseStoredPermission;

    private bool HasSeenPartnerStop => _repairedPartner is { } partner && partner == turn.Placement.Partner
        && turn.Placement.WasStopped(partner, turn.Placement.EpochOf(partner));

    private bool HasStoredPermission => store.VoterRoll.StoppedPartner is { } stopped && stopped.Id == turn.Placement.Partner
        && turn.Placement.EpochOf(stopped.Id) <= stopped.Epoch && turn.Placement.Map.Replicas > 1;

    // After a restart, the search comes first. If the disk is an old copy, it finds a partner that has started again since.
    private bool MayUseStoredPermission =>
        HasStoredPermission && turn.Placement.IsDown(store.VoterRoll.StoppedPartner!.Value.Id) && !readiness.IsSearchingForPeers;

    public int SizeOf(int bucket) => MayActAlone ? 1 : (turn.Placement.Map.HomeOwners(bucket).Length / 2) + 1;

    /// <summary>Returns true if enough home owners appear to be up to form a quorum.</summary>
    public bool IsReachable(int bucket) => CountLiveOwners(bucket) >= SizeOf(bucket);

    /// <summary>
    /// Requires a new repair if the partner has changed or this node is draining. A draining node looks shut down to its partner as soon as
    /// they are disconnected, so the partner may then act alone.
    /// </summary>
    public void OnPlacement()
    {
        if (turn.Placement.IsDraining || turn.Placement.Partner != _repairedPartner) _repairedPartner = null;
        if (!HasStoredPermission || (!_hasStarted && store.IsDamaged)) GiveUpPermission();
        _hasStarted = true;
        StorePermission();
        if (!MayUseStoredPermission) return;

        // The partner has committed nothing that this node lacks, so catching up needs no repair with it.
        var partner = store.VoterRoll.StoppedPartner!.Value.Id;
        catchUp.OnRepairCompleted(partner, turn.Placement.Map.Fingerprint);
        repairedPeers.OnPartnerStillStopped(partner);
    }

    /// <summary>Stores a permission that this node got before the cluster's level rose.</summary>
    public void OnTick() => StorePermission();

    public void OnRepairCompleted(NodeId peer)
    {
        if (peer != turn.Placement.Partner || turn.Placement.IsDown(peer)) return;
        GiveUpPermission();
        if (!turn.Placement.IsDraining) _repairedPartner = peer;
    }

    /// <summary>
    /// Stops acting alone when the partner returns and opens a repair. The partner assumes that the response contains everything that this
    /// node has committed alone.
    /// </summary>
    public void OnRepairOpened(NodeId peer)
    {
        if (peer == _repairedPartner && turn.Placement.IsDown(peer)) _repairedPartner = null;
        if (peer == store.VoterRoll.StoppedPartner?.Id) GiveUpPermission();
    }

    /// <summary>
    /// Gives up a permission from the log if the partner turns out to be running. The member list may not show that, for example if the
    /// link is broken, or if the partner has called off its shutdown and so has kept its epoch.
    /// </summary>
    public void OnHeardFrom(NodeId peer)
    {
        if (!_hasEarnedPermission && peer == store.VoterRoll.StoppedPartner?.Id) GiveUpPermission();
    }

    // With one owner for each bucket, a partner that is cut off while it drains still commits in its own buckets.
    private void StorePermission()
    {
        if (!HasSeenPartnerStop || HasStoredPermission || !catchUp.IsDone || turn.Placement.Map.Replicas == 1) return;
        if (!store.System.Level.IsActive(ClusterVersion.V7)) return;
        var partner = _repairedPartner!.Value;
        _hasEarnedPermission = true;
        store.SetVoterRoll(store.VoterRoll with { StoppedPartner = (partner, turn.Placement.EpochOf(partner)) });
    }

    private void GiveUpPermission()
    {
        if (store.VoterRoll.StoppedPartner is not null) store.SetVoterRoll(store.VoterRoll with { StoppedPartner = null });
    }

    private int CountLiveOwners(int bucket)
    {
        var count = 0;
        foreach (var owner in turn.Placement.Map.HomeOwners(bucket))
        {
            if (!turn.Placement.IsDown(owner)) count++;
        }

        return count;
    }
}
