using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Agreement;

/// <summary>Says how many home owners have to confirm a write: most of them, or one of two members while the other has stopped in order.</summary>
internal sealed class Quorums(ReplicaCall call)
{
    // This node has all that this member may have decided alone, and the member has had no reason to go on alone since.
    private NodeId? _repairedPartner;

    private bool IsAlone => call.Placement.Partner is { } partner
        && _repairedPartner == partner
        && call.Placement.WasStopped(partner, call.Placement.EpochOf(partner));

    public int SizeOf(int bucket) => IsAlone ? 1 : (call.Placement.Map.HomeOwners(bucket).Length / 2) + 1;

    /// <summary>True if enough home owners seem to be up.</summary>
    public bool IsReachable(int bucket) => CountUp(bucket) >= SizeOf(bucket);

    /// <summary>A node that drains looks stopped to its partner as soon as the two are cut off from each other.</summary>
    public void OnPlacement()
    {
        if (call.Placement.IsDraining || call.Placement.Partner != _repairedPartner) _repairedPartner = null;
    }

    public void OnCopied(NodeId peer)
    {
        if (peer == call.Placement.Partner && !call.Placement.IsDraining && !call.Placement.IsDown(peer)) _repairedPartner = peer;
    }

    /// <summary>A partner that has returned takes the answer to its repair for all that this node has decided alone.</summary>
    public void OnRepairOpened(NodeId peer)
    {
        if (peer == _repairedPartner && call.Placement.IsDown(peer)) _repairedPartner = null;
    }

    private int CountUp(int bucket)
    {
        var count = 0;
        foreach (var owner in call.Placement.Map.HomeOwners(bucket))
        {
            if (!call.Placement.IsDown(owner)) count++;
        }

        return count;
    }
}
