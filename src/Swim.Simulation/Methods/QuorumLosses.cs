using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Methods;

/// <summary>Tells whether the faults so far may have taken all disks of a quorum, or set one back.</summary>
internal sealed class QuorumLosses(Simulator cluster) : IObserver
{
    private readonly HashSet<int> _lost = [];
    private bool _hadQuorumOfOne;
    private bool _mayHaveLostQuorum;

    public bool HasLostDisk => _lost.Count > 0;

    public bool Excuses(WorkflowId run) => _mayHaveLostQuorum && cluster.Excuses.Use(Excuse.QuorumLost, run);

    public void OnAssigned(SimAttempt attempt)
    {
        CountOwners();

        // A pod that crashes while it terminates never starts again, although its disk is wiped only later.
        foreach (var pod in cluster.Nodes.Where(static node => node is { HasVanished: true, IsUp: false, HasLeft: false }))
            OnDiskSetBack(pod.Index, toBackup: false);
    }

    public void OnDecayed(int node) => OnDiskSetBack(node, toBackup: false);

    public void OnDiskSetBack(int node, bool toBackup)
    {
        CountOwners();
        _lost.Add(node);
        _mayHaveLostQuorum |= toBackup || _hadQuorumOfOne || _lost.Count > 1;
    }

    private void CountOwners()
    {
        var members = cluster.Nodes.Count(static node => node is { HasLeft: false, IsAbsent: false, IsLeaving: false });
        var owners = Math.Min(cluster.Replicas, members);
        _hadQuorumOfOne |= owners < 2 || (owners == 2 && cluster.Faults.Exists(static fault => fault is DeployFault));
    }
}
