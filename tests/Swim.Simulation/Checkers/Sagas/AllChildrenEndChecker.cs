using Swim.Core.Primitives;

namespace Swim.Simulation.Checkers.Sagas;

/// <summary>In the end no undo is open, nor any other child of a workflow that is still there.</summary>
internal sealed class AllChildrenEndChecker : IChecker
{
    /// <inheritdoc/>
    public string Name => "AllChildrenEnd";

    /// <inheritdoc/>
    public bool IsEventual => true;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => cluster.UpNodes
        .SelectMany(static node => node.Replica?.Workflows.Select(id => (node.Index, Cells: node.Replica.Find(id)!)) ?? [])
        .Where(static held => held.Cells is { Parent: not null, Root: not null, Definition: not null })
        .Where(static held => !Owners.StateOf(held.Cells).Outcome.IsTerminal())
        .Select(static held => $"{held.Cells.Id} ({held.Cells.Definition!.Name}) is open on n{held.Index}").FirstOrDefault();
}
