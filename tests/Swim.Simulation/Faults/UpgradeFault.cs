using Swim.Core.Primitives;

namespace Swim.Simulation.Faults;

/// <summary>
/// From its next start, a node runs a release with that language level. With the next release, it leaves raising the level to an operator.
/// </summary>
internal sealed record UpgradeFault(int Node, int Level) : Fault
{
    /// <inheritdoc/>
    internal override Fault? Within(int nodes) => Node < nodes ? this : null;

    internal override void Inject(Simulator cluster)
    {
        if (Level > ClusterVersion.Latest) new ReleaseFault(Node, OptsOut: true).Inject(cluster);
        else cluster.Nodes[Node].Upgrade(Level);
    }
}
