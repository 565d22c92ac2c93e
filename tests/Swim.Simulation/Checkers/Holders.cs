using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Checkers;

/// <summary>Which machines have a run, worked out from the machines themselves and not from what any node believes.</summary>
internal static class Holders
{
    /// <summary>
    /// True when two machines have the submission or its tombstone, in their memory or, where they are down, on their disks. One is enough where the cluster of
    /// who answers has no other member: not even one that is down, cut off, or on its way in.
    /// A machine also counts if it had the submission on a disk that it has lost since that time.
    /// </summary>
    public static bool HaveTwo(Simulator cluster, WorkflowId run, TimeSpan lostSince, Func<SimNode, bool> isMember)
    {
        var members = cluster.Nodes.Count(node => node is { HasLeft: false, IsLeaving: false, IsAbsent: false } && isMember(node));
        var needed = Math.Min(Math.Min(2, cluster.Replicas), members);
        if (cluster.Nodes.Count(node => !node.HasLeft && Has(node.LastReplica, run)) >= needed) return true;
        return cluster.Nodes.Count(node => (!node.HasLeft && Has(node.LastReplica, run)) || Had(node.Index)) >= needed
            && cluster.Excuses.Use(Excuse.CopyLostBeforeAnswer, run);

        bool Had(int node) => cluster.Evidence.Disks.WasLostSince(node, lostSince)
            && cluster.Evidence.Writes.SubmissionsOf(run).Any(write => write.LostDisks.Contains(node));
    }

    private static bool Has(ReplicaCore? replica, WorkflowId run) => replica is not null && (replica.Find(run)?.Submission is not null || replica.HasTombstone(run));
}
