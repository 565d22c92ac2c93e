namespace Swim.Simulation.Checkers;

/// <summary>Once there is room again, every node is an acting owner of its buckets, and all other nodes know that.</summary>
internal sealed class WithdrawnNodesReturnChecker : IChecker
{
    public string Name => "WithdrawnNodesReturn";

    public bool IsEventual => true;

    public string? FindViolation(Simulator cluster) => cluster.UpNodes.Where(static node => node.Replica?.Placement?.Withdrawn.Count > 0)
        .Select(static node => $"n{node.Index} still considers a member withdrawn").FirstOrDefault();
}
