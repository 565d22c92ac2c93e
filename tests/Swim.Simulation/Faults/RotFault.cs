namespace Swim.Simulation.Faults;

/// <summary>Bits flip in a node's history files while it runs, or one of them is gone.</summary>
internal sealed record RotFault(int Node) : Fault
{
    /// <inheritdoc/>
    internal override Fault? Within(int nodes) => Node < nodes ? this : null;

    internal override void Inject(Simulator cluster) => cluster.Nodes[Node].Rot(cluster.Draw($"rot of {Node}"));
}
