using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>A new owner of a bucket writes nothing in it before it exchanged it with those who may hold it.</summary>
internal sealed class NewOwnersAskFirstChecker(Workload work) : IChecker, IObserver
{
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "NewOwnersAskFirst";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnWriting(int node, Cell cell, Now now)
    {
        var bucket = Buckets.BucketOf(cell.Key.Workflow.Place);
        if (cell.Key.Workflow != SystemCells.Id && work.Cluster.Nodes[node].Replica?.IsInInitialSync(bucket) == true)
            _violation ??= $"n{node}, a new owner of bucket {bucket}, wrote in it before it had heard what is there";
    }
}
