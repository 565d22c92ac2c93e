namespace Swim.Simulation.Faults;

/// <summary>A node, which is down, gets a program that understands that level of the workflow language.</summary>
public sealed record UpgradeFault(int Node, int Level) : Fault
{
    /// <inheritdoc/>
    internal override Fault? Within(int nodes) => Node < nodes ? this : null;

    internal override void Inject(Simulator cluster) => cluster.Nodes[Node].Upgrade(Level);
}
