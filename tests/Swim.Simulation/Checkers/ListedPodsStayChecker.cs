using Swim.Core.Membership;

namespace Swim.Simulation.Checkers;

/// <summary>No node removes a pod that the platform still lists, whether that one runs, is cut off, or is lost.</summary>
internal sealed class ListedPodsStayChecker : IChecker, IWatcher
{
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "ListedPodsStay";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void Look(Simulator cluster)
    {
        foreach (var pod in cluster.World.SeedIndexes.Select(index => cluster.Nodes[index]).Where(static pod => !pod.IsLeaving))
        {
            if (cluster.UpNodes.FirstOrDefault(node => node.Members!.StateOf(pod.Id) == MemberState.Left) is { } remover)
                _violation ??= $"n{remover.Index} holds n{pod.Index} for removed, which is listed";
        }
    }
}
