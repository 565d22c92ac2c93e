using Swim.Simulation.Entities;

namespace Swim.Simulation.Checkers.Entities;

/// <summary>Once a chain has finished, all of its runs expire, including the first, and their tombstones are dropped.</summary>
internal sealed class EntitiesExpireChecker(IReadOnlyList<Entity> entities) : IChecker
{
    public string Name => "EntitiesExpire";

    public bool IsEventual => true;

    public string? FindViolation(Simulator cluster) => (
        from run in entities.SelectMany(static entity => entity.Runs).Reverse()
        from node in cluster.UpNodes
        let remainder = Owners.Cells(node, run.Id) is not null ? "cells" : node.Replica!.HasTombstone(run.Id) ? "tombstone" : null
        where remainder is not null
        select $"n{node.Index} still has the {remainder} of {run}").FirstOrDefault();
}
