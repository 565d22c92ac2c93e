using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication.Push;

namespace Swim.Core.Replication.Writers;

/// <summary>The ID under which this node writes. It takes a new one whenever it may have forgotten a write that it once sent.</summary>
internal sealed class OwnWriter(ReplicaCall call, CellStore store, ClockMonitor clock, ReplicationAcks acks)
{
    /// <summary>True where others know of a later ID of this node than its own: its disk is older than it was, or it had left.</summary>
    public bool IsGivenUp => store.Writers.IsSuperseded(store.Writer);

    /// <summary>The node begins to take part.</summary>
    public void Begin()
    {
        if (store.Writer == 0 || store.IsDamaged || store.HasGivenAllAway) Renew();
        // Records with stamps of its own may be among what is lost.
        if (store.IsDamaged) store.Clock.SkipToBound();
    }

    /// <summary>After a merge and before the next write: the sender may have told of writes of this node that its disk lacks.</summary>
    public void CheckRollback(NodeId sender)
    {
        if (!store.TakeRollback()) return;
        call.Outbox.Notify(new RollbackDetected(sender));
        Renew();
    }

    public void Renew()
    {
        var family = WriterId.FamilyOf(call.Self);
        var removed = store.System.Removals.All.Select(static removal => removal.Node);
        var others = call.Placement.OtherHolders.Concat(call.Placement.LeftMembers).Concat(removed);
        var isShared = others.Any(node => node != call.Self && WriterId.FamilyOf(node) == family);
        // Not before this node's last stamp, unless that came from a clock that is off.
        var bornMs = clock.OffByMs == 0 ? Math.Max(call.Now.WallMs, store.Clock.Last.PhysicalMs) : clock.SharedNow.WallMs;
        store.UseWriter(WriterId.Next(call.Self, store.Writers.NewestOf(family), isShared, bornMs, call.Prng));
        acks.Reset();
    }
}
