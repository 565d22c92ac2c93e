using Swim.Simulation.Time;

namespace Swim.Simulation.Faults;

/// <summary>A node drains for so long, stops in order with whatever still runs, and starts again.</summary>
internal sealed record DeployFault(int Node, TimeSpan Drain) : Fault
{
    /// <summary>How long it stays down.</summary>
    public TimeSpan Down { get; init; } = TimeSpan.FromMilliseconds(400);

    internal override Fault? Within(int nodes) => Node < nodes ? this : null;

    internal override void Inject(Simulator cluster)
    {
        if (cluster.Nodes[Node] is not { Serves: true, IsLeaving: false, Process: { } process } node) return;
        process.State.Stop();
        process.Membership.AnnounceDraining();
        cluster.Timeline.After(Drain, new SimEvent(EventKind.Fault, Node, process.Life, default, HandOver));

        void HandOver() => process.HandOverLimits(cluster.World, Node, () =>
        {
            process.Membership.Stop();
            node.Crash(losesPower: false);
            cluster.StartNode(Node, Down);
        });
    }
}
