using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Determines how many of a bucket's home owners (its regular replicas) must confirm a write to a workflow method's journal. Normally that
/// is a majority. In a two-member cluster, one node is enough while its partner, the other member, is shut down gracefully, so that runs
/// continue during a deployment. See "One of two" in docs/internals/workflow-methods.md.
/// </summary>
internal sealed class QuorumPolicy(TurnContext turn)
{
    // This is set while this node has everything that its partner may have committed alone, and the partner has had no reason to act alone
    // since.
    private NodeId? _repairedPartner;

    private bool MayActAlone => turn.Placement.Partner is { } partner
        && _repairedPartner == partner
        && turn.Placement.WasStopped(partner, turn.Placement.EpochOf(partner));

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
    }

    public void OnRepairCompleted(NodeId peer)
    {
        if (peer == turn.Placement.Partner && !turn.Placement.IsDraining && !turn.Placement.IsDown(peer)) _repairedPartner = peer;
    }

    /// <summary>
    /// Stops acting alone when the partner returns and opens a repair. The partner assumes that the response contains everything that this
    /// node has committed alone.
    /// </summary>
    public void OnRepairOpened(NodeId peer)
    {
        if (peer == _repairedPartner && turn.Placement.IsDown(peer)) _repairedPartner = null;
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
