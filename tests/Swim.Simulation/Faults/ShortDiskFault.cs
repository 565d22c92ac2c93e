namespace Swim.Simulation.Faults;

/// <summary>The process of a node finds its disk nearly full, or no longer.</summary>
internal sealed record ShortDiskFault(int Node, bool IsShort) : Fault
{
    internal override Fault? Within(int nodes) => Node < nodes ? this : null;

    internal override void Inject(Simulator cluster) => cluster.Nodes[Node].Replica?.OnDiskShort(IsShort);
}
