using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Nodes;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>What nodes hold of runs, for a checker that compares each state with the one before: what did not change needs no second look.</summary>
internal sealed class ChangedRuns(Workload work)
{
    private readonly Dictionary<(int Node, WorkflowId Run), (WorkflowCells Cells, long Version)> _seen = [];

    /// <summary>The runs with a definition on nodes that are up, but for those that are as they were at the last call.</summary>
    public IEnumerable<(SimNode Node, WorkflowCells Cells, WorkflowDefinition Definition)> Take(Simulator cluster)
    {
        foreach (var node in cluster.UpNodes)
        {
            foreach (var run in work.Runs)
            {
                if (Owners.Cells(node, run) is not { Definition: { } definition } cells) continue;
                var now = (cells, cells.Version);
                if (_seen.TryGetValue((node.Index, run), out var before) && before == now) continue;
                _seen[(node.Index, run)] = now;
                yield return (node, cells, definition);
            }
        }
    }
}
