using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// Sends this node's catalog of worker groups to every member, and repeats it until that member acknowledges it. Planners use the catalogs
/// to find slots for their tasks. A node that has never had a worker sends nothing.
/// </summary>
internal sealed class CatalogSender(SlotGroupTable groups)
{
    private static readonly TimeSpan ResendAfter = TimeSpan.FromSeconds(1);

    // However often workers come and go, this limits a node to about a hundred catalog messages per second.
    private static readonly TimeSpan DelayPerMember = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// For each member, the epoch (startup counter) in which it acknowledged the current catalog. After a restart, it needs the catalog
    /// again.
    /// </summary>
    private readonly Dictionary<NodeId, ulong> _ackedEpochByMember = [];
    private WorkerCatalog? _catalog;
    private long _nextRebuildTicks;
    private long _nextSendTicks;

    /// <summary>Makes a send due, because there may be new members.</summary>
    public void OnPlacementChanged() => _nextSendTicks = 0;

    public void OnAck(NodeId from, WorkerCatalogAck ack)
    {
        if (ack.CatalogEpoch == _catalog?.Epoch && ack.Version == _catalog.Version)
            _ackedEpochByMember[from] = Math.Max(ack.Epoch, _ackedEpochByMember.GetValueOrDefault(from));
    }

    /// <summary>Rebuilds the catalog if it has changed, and sends it to the members that haven't acknowledged it.</summary>
    public void OnTick(ExecutorContext context)
    {
        var (now, placement, _) = context;
        if (groups.Version == 0) return;
        if (_catalog?.Epoch != placement.Epoch || (_catalog.Version != groups.Version && now.Ticks >= _nextRebuildTicks)) Rebuild(context);
        if (now.Ticks < _nextSendTicks) return;
        _nextSendTicks = now.After(ResendAfter);
        foreach (var member in placement.LivePeers.Prepend(placement.Self))
        {
            if (_ackedEpochByMember.GetValueOrDefault(member) < placement.EpochOf(member)) context.Send(member, _catalog!);
        }
    }

    private void Rebuild(ExecutorContext context)
    {
        _catalog = new WorkerCatalog(context.Placement.Epoch, groups.Version, groups.Describe());
        (_nextRebuildTicks, _nextSendTicks) = (context.Now.After(DelayPerMember * context.Placement.LiveMembers), 0);
        _ackedEpochByMember.Clear();
    }
}
