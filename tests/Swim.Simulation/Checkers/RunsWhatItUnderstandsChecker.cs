using Swim.Core.Contract;
using Swim.Core.Workflows;

namespace Swim.Simulation.Checkers;

/// <summary>No node is given a task whose tool is of a higher language level than it understands.</summary>
internal sealed class RunsWhatItUnderstandsChecker(Simulator cluster) : IChecker, IObserver
{
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "RunsWhatItUnderstands";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator _) => _violation;

    /// <inheritdoc/>
    public void OnTaskStarted(int node, StartTask task)
    {
        var (needed, understood) = (ToolCatalog.Find(task.Tool)?.Level ?? 0, cluster.Nodes[node].Level);
        if (needed > understood)
            _violation ??= $"n{node} understands language level {understood} and was given {task.Tool}, which is of {needed}";
    }
}
