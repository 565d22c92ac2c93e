using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Checkers;

/// <summary>A pod that has the only copy of an acknowledged job is flagged in the discovery table, and stays a member.</summary>
internal sealed class SoleCopiesAreFlaggedChecker : IChecker, IWatcher
{
    private readonly List<(SimNode Pod, WorkflowId Id)> _jobs = [];
    private string? _violation;

    public SoleCopiesAreFlaggedChecker(Simulator cluster) => cluster.Notices.OnNotice += (node, notice) =>
    {
        if (notice is not AcknowledgedWithoutCopies { Id: var id } || HoldersOf(cluster, id).ToList() is not [var holder]) return;

        // A leaving pod has handed the job to the last member of the ring while its reply waited for its own flag. That member hasn't
        // acknowledged the job, and one copy is all that its ring can have.
        if (holder.Index != node && holder.Replica?.Placement is { Map.Members: [var last] } && last.Id == holder.Id) return;
        if (!_jobs.Contains((holder, id))) _jobs.Add((holder, id));
        Look(cluster);
    };

    public string Name => "SoleCopiesAreFlagged";

    public bool IsEventual => false;

    public string? FindViolation(Simulator cluster) => _violation;

    public void Look(Simulator cluster)
    {
        // Nobody is left to remove the last pod.
        if (cluster.Nodes.Count(static node => !node.HasLeft) == 1) _jobs.Clear();

        // No flag protects a pod that its platform terminates.
        _jobs.RemoveAll(job => job.Pod.HasVanished || !HoldersOf(cluster, job.Id).SequenceEqual([job.Pod]));
        foreach (var (pod, id) in _jobs)
        {
            if (!cluster.World.Discovery!.IsFlagged(pod.Index))
                _violation ??= $"n{pod.Index} acknowledged {id} and has its only copy, but isn't flagged";
            if (cluster.UpNodes.FirstOrDefault(node => node.Members!.StateOf(pod.Id) == MemberState.Left) is { } remover)
                _violation ??= $"n{remover.Index} removed n{pod.Index}, which acknowledged {id} and has its only copy";
        }
    }

    private static IEnumerable<SimNode> HoldersOf(Simulator cluster, WorkflowId id) =>
        cluster.Nodes.Where(node => node.LastReplica?.Find(id) is { } copy && !WasDeleted(cluster, copy));

    // A copy on a node that has missed the deletion needs no protection. The tombstone of an earlier use of the ID doesn't count.
    private static bool WasDeleted(Simulator cluster, WorkflowCells copy) => cluster.Nodes.Any(node =>
        node.LastReplica?.FindInMemory(Buckets.BucketOf(copy.Id.Place))?.Tombstones.Find(copy.Id) is { } tombstone
        && tombstone.Timestamp >= copy.Created);
}
