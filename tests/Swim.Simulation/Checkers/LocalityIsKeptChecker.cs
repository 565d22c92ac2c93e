using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>No node has taken a task from further away than the task allows.</summary>
internal sealed class LocalityIsKeptChecker(Workload work) : IChecker
{
    /// <inheritdoc/>
    public string Name => "LocalityIsKept";

    /// <inheritdoc/>
    public bool IsEventual => true;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => work.Runs.Select(id => Owners.Cells(cluster.Owners.Of(id).First(), id))
        .SelectMany(cells => cells?.OfKind(CellKind.Stolen).Select(cell => Judge(cells, cell.Key.Subkey)) ?? [])
        .OfType<string>().FirstOrDefault();

    private string? Judge(WorkflowCells cells, Subkey key)
    {
        var (task, executor) = (work.Find(cells.Id)!.Read.Tasks[(int)key.A], new NodeId(key.C));
        var home = StolenAttemptCell.FindHome(cells, task.Index, (int)(key.B >> 32), (int)(uint)key.B, executor);
        var isKept = task.Scheduling.Placement.Locality >= (ZoneOf(home) == ZoneOf(executor) ? Locality.Zone : Locality.Region);
        return isKept ? null
            : $"{executor} took task {task.Id} of {cells.Id} from {home}, with locality {task.Scheduling.Placement.Locality}";
    }

    private string ZoneOf(NodeId node) => work.Cluster.Nodes[work.Cluster.World.IndexOf(node)].Zone;
}
