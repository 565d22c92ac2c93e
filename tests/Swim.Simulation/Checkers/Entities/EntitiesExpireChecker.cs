using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Entities;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Checkers.Entities;

/// <summary>
/// Once a chain has finished, all of its runs expire, including the first, and their tombstones are dropped. A run stays if it has failed
/// or has an effect of unknown outcome, and so does the first run with the key.
/// </summary>
internal sealed class EntitiesExpireChecker(IReadOnlyList<Entity> entities) : IChecker
{
    public string Name => "EntitiesExpire";

    public bool IsEventual => true;

    public string? FindViolation(Simulator cluster) => (
        from entity in entities
        from node in cluster.UpNodes
        let kept = KeptRunsOf(entity, node)
        from run in Enumerable.Reverse(entity.Runs)
        where !kept.Contains(run.Id)
        let remainder = Owners.Cells(node, run.Id) is not null ? "cells" : node.Replica!.HasTombstone(run.Id) ? "tombstone" : null
        where remainder is not null
        select $"n{node.Index} still has the {remainder} of {run}").FirstOrDefault();

    private static HashSet<WorkflowId> KeptRunsOf(Entity entity, SimNode node) =>
    [
        .. from run in entity.Runs
           let cells = Owners.Cells(node, run.Id)
           where cells is { HasKeptMark: true, Run: { Outcome: WorkflowState.Failed } or { Effects.Counts.Unknown: > 0 } }
           from id in new[] { cells.Id, cells.FirstRunId }
           select id,
    ];
}
