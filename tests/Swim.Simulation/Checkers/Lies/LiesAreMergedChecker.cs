using Swim.Core.State;
using Swim.Simulation.Lies;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Checkers.Lies;

/// <summary>False cells were sent, and honest nodes hold some of them. Otherwise the run would show nothing.</summary>
internal sealed class LiesAreMergedChecker(Liar liar) : IChecker
{
    private const int MergedMin = 5;

    public string Name => "LiesAreMerged";

    public bool IsEventual => true;

    public string? FindViolation(Simulator cluster)
    {
        if (cluster.Nodes.Count == 1) return null;
        var honest = cluster.UpNodes.Where(node => node.Index != liar.Node).ToList();
        var merged = liar.Told.Where(lie => honest.Exists(node => Holds(node, lie))).Take(MergedMin).Count();
        return merged == MergedMin ? null : $"honest nodes hold {merged} of the {liar.Told.Count} false cells that n{liar.Node} sent";
    }

    private static bool Holds(SimNode node, Cell lie) =>
        node.Replica!.Find(lie.Key.Workflow)?.Find(lie.Key.Kind, lie.Key.Subkey)?.SameAs(lie) == true;
}
