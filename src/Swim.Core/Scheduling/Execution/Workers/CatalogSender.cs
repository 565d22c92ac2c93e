using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Execution.Workers;

/// <summary>
/// Sends this node's catalog of worker groups to every member, and repeats it until that member acknowledges it. Planners use the catalogs
/// to find slots for their tasks. A node that has never had a worker sends nothing.
/// </summary>
internal sealed class CatalogSender(SlotGroups groups)
{
    private static readonly TimeSpan ResendAfter = TimeSpan.FromSeconds(1);

    // However often workers come and go, this limits a node to about a hundred catalog messages per second.
    private static readonly TimeSpan PausePerMember = TimeSpan.FromMilliseconds(10);

    private readonly Dictionary<NodeId, ulong> _confirmed = [];
    private WorkerCatalog? _catalog;
    private long _changeDue;
    private long _resendDue;

    /// <summary>Makes a send due, because there may be new members.</summary>
    public void OnPlacement() => _resendDue = 0;

    public void OnAck(NodeId from, WorkerCatalogAck ack)
    {
        if (ack.CatalogEpoch == _catalog?.Epoch && ack.Version == _catalog.Version)
            _confirmed[from] = Math.Max(ack.Epoch, _confirmed.GetValueOrDefault(from));
    }

    /// <summary>Rebuilds the catalog if it has changed, and sends it to the members that haven't acknowledged it.</summary>
    public void Tend(ExecutorCall call)
    {
        var (now, placement, _) = call;
        if (groups.Version == 0) return;
        if (_catalog?.Epoch != placement.Epoch || (_catalog.Version != groups.Version && now.Ticks >= _changeDue)) Renew(call);
        if (now.Ticks < _resendDue) return;
        _resendDue = now.After(ResendAfter);
        foreach (var member in placement.LivePeers.Prepend(placement.Self))
        {
            if (placement.LevelOf(member) >= WorkerTool.Level && _confirmed.GetValueOrDefault(member) < placement.EpochOf(member))
                call.Send(member, _catalog!);
        }
    }

    private void Renew(ExecutorCall call)
    {
        _catalog = new WorkerCatalog(call.Placement.Epoch, groups.Version, groups.Describe());
        (_changeDue, _resendDue) = (call.Now.After(PausePerMember * call.Placement.LiveMembers), 0);
        _confirmed.Clear();
    }
}
