using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Checkers;
using Swim.Simulation.Everything;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Sabotage;

/// <summary>Breaks a guarantee for one victim, at the first opportunity after it is armed. No checker knows of it.</summary>
internal abstract class Saboteur(Simulator cluster)
{
    private string?[] _names = [];

    /// <summary>Describes the victim; null until the saboteur has struck.</summary>
    public string? Victim { get; private set; }

    /// <summary>False if the damage came to nothing, for example because a crash discarded it.</summary>
    public virtual bool HasTakenEffect => Victim is not null;

    protected Simulator Cluster => cluster;

    protected bool MayStrike => Victim is null && !cluster.IsHealed;

    /// <summary>Starts to look for a victim.</summary>
    public abstract void Arm(Caller caller);

    /// <summary>False if the violation is about something else, such as work that is still in progress.</summary>
    public bool IsNamedIn(string violation) => _names.OfType<string>().Any(name => violation.Contains(name, StringComparison.Ordinal));

    /// <summary>Has a node write cells as if its own code had decided to.</summary>
    protected static void WriteAs(SimNode node, IEnumerable<(CellKey Key, byte[] Payload)> cells)
    {
        foreach (var (key, payload) in cells) node.Replica!.Internals().Writes.Write(key, payload);

        // The next input makes the node log and replicate them.
        node.Process!.State.HandleCommand(new GetCommand(Caller.Namespace, default, default), static _ => { });
    }

    /// <summary>Records the victim. A checker must name <paramref name="subject"/> or its alias in its violation.</summary>
    protected void Strike(string description, string subject, string? alias = null)
    {
        _names = [subject, alias];
        Victim = $"{description} {subject} at {cluster.Elapsed.TotalSeconds:0.000} s";
    }

    /// <summary>Returns the workflows that are in memory on their planners.</summary>
    protected IEnumerable<(SimNode Node, WorkflowCells Cells)> PlannedWorkflows() =>
        from node in cluster.UpNodes
        where node is { Serves: true, Replica: { Placement: not null, StandsStill: false } }
        let parts = node.Replica!.Internals()
        from bucket in parts.Store.WorkflowBuckets
        from cells in bucket.Workflows
        where parts.PlannerRole.Plans(cells.Id)
        select (node, cells);

    /// <summary>True if the workflow is running, and no node that is up has stopped it.</summary>
    protected bool IsRunning(WorkflowId id) =>
        cluster.UpNodes.Select(node => Owners.Cells(node, id)).OfType<WorkflowCells>().ToList() is [_, ..] copies
        && copies.TrueForAll(static cells => cells is { IsOpen: true, Phase: WorkflowPhase.Active });
}
