using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Replication.Gossip;

/// <summary>A workflow is deleted in a cluster that has so many replicas that writes spread by gossip.</summary>
public sealed class GossipTombstoneTests
{
    private const int Nodes = ReplicaSettings.PushedOwnersMax + 1;

    [Fact]
    public void A_tombstone_reaches_an_owner_that_hears_of_it_only_through_other_owners()
    {
        var cluster = new KernelCluster(Nodes, replicas: Nodes);
        var job = KernelCluster.Submission(Loose.Json("{tasks: [{id: a, echo(1)}]}"));
        cluster.RunFor(1_000);
        Assert.IsType<Submitted>(cluster.Ask(1, job));
        cluster.RunFor(1_000);
        var owners = cluster.Replicas.Values.First().Placement!.ActingOwners(job.Bucket);
        var (origin, distant) = (owners[0], owners[^1]);
        // Repair would also deliver the tombstone, so only forwarded gossip gets through.
        cluster.IsLost = (from, to, message) => to == distant && (from == origin || message is not GossipCells);

        Assert.IsType<Operated>(cluster.Ask((int)origin.Value, new DeleteCommand("default", job.Id) { RequestId = "delete" }));
        cluster.RunFor(1_000);

        Assert.True(cluster.Replicas[distant].HasTombstone(job.Id));
    }
}
