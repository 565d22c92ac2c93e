using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Manages the writer ID under which this node numbers its writes. A sequence number must never be used twice under one ID. So the node
/// takes a new ID whenever it may have lost a write that it once sent to a peer.
/// </summary>
internal sealed class LocalWriterId(TurnContext turn, CellStore store, ClockMonitor clock, ReplicationAcks acks)
{
    /// <summary>
    /// True if other nodes know a later writer ID of this node than the current one. Either its disk was restored from an old copy, or it
    /// had left the cluster.
    /// </summary>
    public bool IsSuperseded => store.Writers.IsSuperseded(store.Writer);

    /// <summary>Takes a new ID at startup if the node has none, has a damaged disk, or has handed off all its data.</summary>
    public void Start()
    {
        if (store.Writer == 0 || store.IsDamaged || store.HasHandedOffAll) Renew();
        // The lost records may include timestamps that this node has already used.
        if (store.IsDamaged) store.Clock.SkipToBound();
    }

    /// <summary>
    /// Takes a new ID if the sender has revealed writes of this node that the local disk doesn't have. It must be called after a merge, and
    /// before the next write.
    /// </summary>
    public void CheckRollback(NodeId sender)
    {
        if (!store.TakeRollback()) return;
        turn.Outbox.Notify(new RollbackDetected(sender));
        Renew();
    }

    /// <summary>
    /// Takes a new writer ID. An ID consists of a family, which is a hash of the node ID, and a creation time. It is random if another node
    /// has the same family.
    /// </summary>
    public void Renew()
    {
        var family = WriterId.FamilyOf(turn.Self);
        var removed = store.System.Removals.All.Select(static removal => removal.Node);
        var otherNodes = turn.Placement.OtherHolders.Concat(turn.Placement.LeftMembers).Concat(removed);
        var isShared = otherNodes.Any(node => node != turn.Self && WriterId.FamilyOf(node) == family);
        // The creation time isn't earlier than this node's last timestamp, unless the clock is off and that timestamp can't be trusted.
        var createdMs = clock.OffByMs == 0 ? Math.Max(turn.Now.WallMs, store.Clock.Last.PhysicalMs) : clock.ClusterNow.WallMs;
        store.UseWriter(WriterId.Next(turn.Self, store.Writers.NewestOf(family), isShared, createdMs, turn.Prng));
        acks.Reset();
    }
}
