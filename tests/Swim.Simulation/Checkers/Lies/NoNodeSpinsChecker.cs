using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Simulation.Checkers.Lies;

/// <summary>No node writes without end while time all but stands still, or writes a cell that does not decode.</summary>
internal sealed class NoNodeSpinsChecker(Simulator simulated) : IChecker, IObserver
{
    // Far more than all the workflows of a run need together.
    private const int WritesMax = 10_000;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    private readonly (TimeSpan Since, int Writes)[] _counts = new (TimeSpan, int)[simulated.Nodes.Count];
    private string? _violation;

    public string Name => "NoNodeSpins";

    public bool IsEventual => false;

    public string? FindViolation(Simulator cluster) => _violation;

    public void OnWriting(int node, Cell cell, Now now)
    {
        if (!cell.TryCheck()) _violation ??= $"n{node} writes {cell.Key.Kind} of {cell.Key.Workflow}, which it cannot read again";
        if (simulated.Elapsed - _counts[node].Since > Period) _counts[node] = (simulated.Elapsed, 0);
        if (++_counts[node].Writes < WritesMax) return;
        _violation ??= $"n{node} writes without end: {cell.Key.Kind} of {cell.Key.Workflow}";
        // The call might never return.
        throw new InvariantException(_violation);
    }
}
