using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Simulation.Time;

namespace Swim.Simulation.Faults;

/// <summary>A machine is gone for good. An operator removes it from the cluster for as long as any node lists it as dead.</summary>
internal sealed record LoseMachineFault(int Node) : Fault
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(4);

    internal override Fault? Within(int nodes) => Node < nodes && nodes > 1 ? this : null;

    internal override void Inject(Simulator cluster)
    {
        var node = cluster.Nodes[Node];
        node.Wipe();
        node.Vanish();
        Remove(cluster, node.Id);
    }

    private static void Remove(Simulator cluster, NodeId id)
    {
        cluster.Post(EventKind.Client, -1, LookPeriod, () => Remove(cluster, id));
        var asked =
            cluster.Nodes.FirstOrDefault(node => node.Serves && node.Members!.Members.GetValueOrDefault(id)?.State == MemberState.Dead);
        asked?.Ask(new RemoveMemberCommand(id, Force: true), static _ => { });
    }
}
