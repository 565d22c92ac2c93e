using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Flows;

namespace Swim.Simulation.Checkers.Flow;

/// <summary>
/// A child has one set of values. It starts no work once its parent stops or follows another. None is left open, and each is collected
/// after its parent.
/// </summary>
internal sealed class ChildrenFollowParentsChecker(FlowLedger ledger) : FlowChecker(ledger)
{
    private readonly Dictionary<WorkflowId, string> _given = [];

    public override string Name => "ChildrenFollowParents";

    protected override string? OfAll(Simulator cluster) => base.OfAll(cluster) ?? First(
        from node in cluster.UpNodes
        from bucket in node.Replica!.Held
        from cells in bucket.Workflows
        where Ledger.Judges(cells.Id)
        where cells.Lineage is not null && (cells.Parent is null || Ledger.StateOf(cells)?.IsOpen != false)
        select $"the child {cells.Id} is left {(cells.Parent is null ? "without its parent" : "open")} on n{node.Index}");

    protected override string? OfWrite(FlowWrite write)
    {
        if (!write.IsClaim) return null;
        var (run, given) = (write.State.Run, write.State.GivenTo(write.Task));
        if (write.Child is { } id && !_given.TryAdd(id, given) && _given[id] != given) return $"starts {id} with other values than before";
        if (run.Parent is null || write.Written.Section > 0) return null;
        if (write.State.Parent is not { } parent || parent.Cells.ChildIdOf(run.Task) != run.Id)
            return "starts in a child that nothing follows";
        return parent.Stops(run.Task) ? "starts while its parent stops" : null;
    }

    protected override string? OfCell(FlowState state, Cell cell, Now now) =>
        cell.Key.Kind == CellKind.Tombstone && state.Parent is not null && !Ledger.MayBeDeleted(state)
            ? $"{state.Run.Id} is collected before its parent"
            : null;
}
