using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Simulation.Faults;

/// <summary>
/// From its next start, a node runs the next release, which raises the language level automatically unless a member opts out.
/// </summary>
internal sealed record ReleaseFault(int Node, bool OptsOut) : Fault
{
    /// <summary>The delays are so short that the level rises within a run.</summary>
    public static LevelRaising Raising { get; } = new()
    {
        FoundingDelay = TimeSpan.FromSeconds(10),
        UpgradeDelay = TimeSpan.FromSeconds(16),
        Step = TimeSpan.FromSeconds(2),
    };

    internal override Fault? Within(int nodes) => Node < nodes ? this : null;

    internal override void Inject(Simulator cluster)
    {
        var node = cluster.Nodes[Node];
        node.ConfigureLevelRaising(Raising with { IsFirstStartAtLevel = node.Level < ClusterVersion.Trial }, OptsOut);
        node.Upgrade(ClusterVersion.Trial);
    }
}
