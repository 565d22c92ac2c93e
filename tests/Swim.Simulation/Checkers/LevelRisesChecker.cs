using Swim.Core.Primitives;

namespace Swim.Simulation.Checkers;

/// <summary>In the end, every node uses the newest language level, unless a member is older or opts out.</summary>
internal sealed class LevelRisesChecker : IChecker
{
    public string Name => "LevelRises";

    public bool IsEventual => true;

    public string? FindViolation(Simulator cluster) => cluster.Nodes.Any(LevelWaitsForMembersChecker.HoldsBack)
        ? null
        : cluster.UpNodes.Where(static node => node.Replica!.ClusterLevel < ClusterVersion.Trial)
            .Select(static node => $"n{node.Index} uses language level {node.Replica!.ClusterLevel}, although no member holds it back")
            .FirstOrDefault();
}
