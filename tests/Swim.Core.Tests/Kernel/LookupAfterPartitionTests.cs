using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Kernel;

/// <summary>Work that a node has accepted alone is looked up before the others have copied it.</summary>
public sealed class LookupAfterPartitionTests
{
    private static readonly SubmitCommand Job =
        KernelCluster.Submission("""{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""");
    private static readonly GetCommand Get = new("default", Job.Id, TimeSpan.Zero);

    [Theory, InlineData(0), InlineData(1), InlineData(2)]
    public void Every_node_finds_what_only_one_owner_has(int rank)
    {
        var cluster = Started(3);
        AcceptAlone(cluster, OwnersOf(cluster)[rank]);

        for (var node = 1; node <= 3; node++)
        {
            Assert.Equal(Job.Id, Assert.IsType<Shown>(cluster.Ask(node, Get)).View.Id);
            Assert.Equal(new Found(Job.Id), cluster.Ask(node, new FindCommand("default", Job.Key)));
        }
    }

    [Fact]
    public void A_former_stand_in_does_not_deny_what_it_has_yet_to_hand_over()
    {
        // A node that returns from a minority denies nothing until it has repaired.
        var cluster = new KernelCluster(4, adjust: KernelCluster.DecidingAlone);
        cluster.CatchUp();
        var standIn = Enumerable.Range(1, 4).Except(OwnersOf(cluster)).Single();
        AcceptAlone(cluster, standIn);

        Assert.Equal("NO_REPLICA_REACHABLE", Assert.IsType<Refused>(cluster.Ask(standIn, Get, 30_000)).Code);
        Assert.Equal("NOT_FOUND", Assert.IsType<Refused>(cluster.Ask(standIn, new GetCommand("other", Job.Id, TimeSpan.Zero))).Code);
    }

    [Fact]
    public void An_unknown_ID_is_denied_although_the_last_owner_is_silent()
    {
        var cluster = Started(3);
        var owners = OwnersOf(cluster);
        Assert.Equal("NOT_FOUND", Assert.IsType<Refused>(cluster.Ask(owners[0], Get, 20)).Code);

        cluster.IsLost = (_, to, _) => (int)to.Value == owners[^1];

        Assert.Equal("NOT_FOUND", Assert.IsType<Refused>(cluster.Ask(owners[0], Get, 2_000)).Code);
    }

    [Fact]
    public void A_change_is_denied_only_when_the_silent_owner_is_down()
    {
        var cluster = Started(3);
        var owners = OwnersOf(cluster);
        cluster.IsLost = (_, to, _) => (int)to.Value == owners[^1];
        var cancel = cluster.Begin(owners[0], new CancelCommand("default", Job.Id));
        cluster.RunFor(3_000);
        Assert.Null(cluster.AnswerTo(cancel));

        cluster.Kill(owners[^1]);
        cluster.RunFor(500);

        Assert.Equal("NOT_FOUND", Assert.IsType<Refused>(cluster.AnswerTo(cancel)).Code);
    }

    private static void AcceptAlone(KernelCluster cluster, int node)
    {
        cluster.Cut(node);
        cluster.RunFor(3_000);
        Assert.IsType<Submitted>(cluster.Ask(node, Job));
        cluster.RunFor(1_000);
        cluster.Heal();
        cluster.IsLost = static (from, to, message) => from != to && message is not (Forward or ForwardAnswer);
        cluster.RunFor(500);
    }

    private static int[] OwnersOf(KernelCluster cluster) =>
        [.. cluster.Replicas[new NodeId(1)].Placement!.ActingOwners(Job.Bucket).Select(static owner => (int)owner.Value)];

    private static KernelCluster Started(int nodes)
    {
        var cluster = new KernelCluster(nodes);
        cluster.RunFor(3_000);
        return cluster;
    }
}
