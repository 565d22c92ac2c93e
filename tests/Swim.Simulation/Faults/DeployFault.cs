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
        if (cluster.Nodes[Node] is not { IsLeaving: false, Process: { } process } node) return;

        // An upgrade also replaces a process that hasn't joined yet. No member knows its level, so the cluster could rise above it.
        if (!node.IsReady && process.Level < node.Level) Restart();
        if (!node.Serves) return;
        process.State.Stop();
        process.Membership.AnnounceDraining();
        cluster.Timeline.After(Drain, new SimEvent(EventKind.Fault, Node, process.Life, default, HandOver));

        void HandOver() => process.HandOverLimits(cluster.World, Node, () =>
        {
            process.Membership.Stop();
            Restart();
        });

        void Restart()
        {
            node.Crash(losesPower: false);
            cluster.StartNode(Node, Down);
        }
    }
}
