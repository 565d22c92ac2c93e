namespace Swim.Simulation.Faults;

/// <summary>From its next start on, a node asks to plan that percentage of all buckets as the centre; 0: it does not.</summary>
internal sealed record CentreFault(int Node, int Share) : Fault
{
    /// <inheritdoc/>
    internal override Fault? Within(int nodes) => Node < nodes ? this : null;

    internal override void Inject(Simulator cluster) => cluster.Nodes[Node].CentreShare = Share;
}
