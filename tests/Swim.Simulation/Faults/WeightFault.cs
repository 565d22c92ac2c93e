namespace Swim.Simulation.Faults;

/// <summary>A node gets another weight, and with it another share of the state.</summary>
internal sealed record WeightFault(int Node, int Weight) : Fault
{
    /// <inheritdoc/>
    internal override Fault? Within(int nodes) => Node < nodes ? this : null;

    internal override void Inject(Simulator cluster) => cluster.Nodes[Node].Weigh(Weight);
}
