using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Simulation.Checkers.Flow;

/// <summary>After the heal there comes a time when no node writes any more.</summary>
internal sealed class WritingEndsChecker(Simulator simulated) : IChecker, IObserver
{
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(4);

    private (TimeSpan At, int Node, CellKey Key) _last;

    public string Name => "WritingEnds";

    public bool IsEventual => true;

    public string? FindViolation(Simulator cluster) =>
        cluster.Elapsed - _last.At >= Quiet ? null : $"n{_last.Node} still writes: {_last.Key.Kind} of {_last.Key.Workflow}";

    public void OnWriting(int node, Cell cell, Now now) => _last = (simulated.Elapsed, node, cell.Key);
}
