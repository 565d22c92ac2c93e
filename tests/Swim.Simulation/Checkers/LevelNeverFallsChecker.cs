using Swim.Simulation.Nodes;

namespace Swim.Simulation.Checkers;

/// <summary>
/// The language level that a node knows its cluster to use never falls, over restarts either; and nobody holds a document above the
/// highest that is known: the level was there first.
/// </summary>
internal sealed class LevelNeverFallsChecker : IChecker, IWatcher
{
    private readonly SortedDictionary<int, int> _levels = [];
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "LevelNeverFalls";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void Look(Simulator cluster)
    {
        foreach (var node in cluster.UpNodes)
        {
            var (before, now) = (_levels.GetValueOrDefault(node.Index), node.Replica!.ClusterLevel);
            if (now < before) _violation ??= $"n{node.Index} knew that the cluster uses language level {before}, and now says {now}";
            _levels[node.Index] = now;
        }

        foreach (var node in cluster.UpNodes) LookAtDocuments(node, _levels.Values.DefaultIfEmpty(0).Max());
    }

    private void LookAtDocuments(SimNode node, int highest)
    {
        var above = node.Replica!.Held.SelectMany(static bucket => bucket.Workflows).FirstOrDefault(workflow => workflow.Level > highest);
        if (above is null) return;
        _violation ??= $"n{node.Index} holds {above.Id} of language level {above.Level}, and nobody knows of more than {highest}";
    }
}
