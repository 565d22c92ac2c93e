using Swim.Core.Kernel;
using Swim.Core.Placement;
using Swim.Core.Primitives;

namespace Swim.Cluster.Tests;

/// <summary>For tests that need each workflow to keep one planner.</summary>
internal static class StablePlanners
{
    /// <summary>
    /// Waits until every node has the full ring and has copied its buckets. A node is ready before that, and another owner may plan its
    /// workflows in the meantime.
    /// </summary>
    public static Task UntilPlannersAreStableAsync(this TestCluster cluster) =>
        TestCluster.UntilAsync("every bucket is planned by its first owner", async () =>
        {
            var members = cluster.RunningNodes.Count;
            foreach (var node in cluster.RunningNodes)
            {
                var isStable = await node.Parts.State.InspectRingAsync((ring, replica) => Tuple.Create(IsStable(ring, replica, members)));
                if (isStable is not { Item1: true }) return false;
            }

            return true;
        });

    private static bool IsStable(PlacementView placement, ReplicaCore replica, int members) =>
        placement.Map.Members.Length == members
        && replica.InitialSyncCount == 0
        && Enumerable.Range(0, Buckets.Count)
            .All(bucket => placement.Map.HomeOwners(bucket).SequenceEqual(placement.ActingOwners(bucket)));
}
