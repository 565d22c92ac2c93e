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
    private static readonly SignalCommand Signal = new("default", Job.Id, "go", "event", "1"u8.ToArray());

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
        cluster.IsLost = static (_, _, _) => false;
        cluster.RunFor(30_000);
        Assert.Equal("NOT_FOUND", Assert.IsType<Refused>(cluster.Ask(standIn, new GetCommand("other", Job.Id, TimeSpan.Zero))).Code);
    }

    [Fact]
    public void An_unknown_ID_is_not_denied_while_the_last_owner_is_silent()
    {
        var cluster = Started(3);
        var owners = OwnersOf(cluster);
        Assert.Equal("NOT_FOUND", Assert.IsType<Refused>(cluster.Ask(owners[0], Get, 20)).Code);

        cluster.IsLost = (_, to, _) => (int)to.Value == owners[^1];

        Assert.Equal("NO_REPLICA_REACHABLE", Assert.IsType<Refused>(cluster.Ask(owners[0], Get, 2_000)).Code);
    }

    [Fact]
    public void A_change_is_rejected_only_when_the_silent_owner_is_down()
    {
        var cluster = Started(3);
        var owners = OwnersOf(cluster);
        cluster.IsLost = (_, to, _) => (int)to.Value == owners[^1];
        var cancel = cluster.Begin(owners[0], new CancelCommand("default", Job.Id));
        cluster.RunFor(3_000);
        Assert.Null(cluster.AnswerTo(cancel));

        cluster.Kill(owners[^1]);
        cluster.RunFor(500);

        Assert.Equal("NO_REPLICA_REACHABLE", Assert.IsType<Refused>(cluster.AnswerTo(cancel)).Code);
    }

    [Theory, InlineData(3), InlineData(4)]
    public void A_majority_does_not_deny_what_an_owner_or_stand_in_may_have_accepted_alone(int nodes)
    {
        var cluster = Started(nodes);
        cluster.CatchUp();
        var owners = OwnersOf(cluster);
        var alone = Enumerable.Range(1, nodes).Except(owners[..2]).MaxBy(node => !owners.Contains(node));
        cluster.Cut(alone);
        cluster.RunFor(3_000);
        Assert.IsType<Submitted>(cluster.Ask(alone, Job));

        Command[] calls = [Get, Get with { Wait = TimeSpan.FromSeconds(5) }, new CancelCommand("default", Job.Id), Signal];
        Assert.All(calls, call =>
        {
            var doubt = Assert.IsType<Refused>(cluster.Ask(owners[0], call, 100));
            Assert.Equal((RefusalReason.Unavailable, "NO_REPLICA_REACHABLE"), (doubt.Reason, doubt.Code));
            Assert.Contains($"member n{alone} is down", doubt.Message, StringComparison.Ordinal);
        });

        cluster.Heal();
        cluster.RunFor(10_000);
        Assert.Equal(Job.Id, Assert.IsType<Shown>(cluster.Ask(owners[0], Get)).View.Id);
    }

    [Theory, InlineData(false, "NOT_FOUND"), InlineData(true, "NO_REPLICA_REACHABLE")]
    public void A_member_that_has_shut_down_is_skipped_unless_it_was_cut_off_before(bool wasCutOff, string code)
    {
        var cluster = Started(3);
        if (wasCutOff) AcceptAlone(cluster, 3);
        cluster.Stop(3);
        cluster.RunFor(3_000);

        Assert.Equal(code, Assert.IsType<Refused>(cluster.Ask(1, Get)).Code);
    }

    [Fact]
    public void A_crashed_member_does_not_hold_up_keys_successors_or_deleted_workflows()
    {
        var cluster = Started(3);
        cluster.CatchUp();
        cluster.Kill(3);
        cluster.RunFor(3_000);

        Assert.Equal("KEY_NOT_FOUND", Assert.IsType<Refused>(cluster.Ask(1, new FindCommand("default", Job.Key))).Code);
        Assert.Equal("NOT_FOUND", Assert.IsType<Refused>(cluster.Ask(1, Signal with { IsForSuccessor = true })).Code);
        Assert.IsType<Submitted>(cluster.Ask(1, Job));
        cluster.RunFor(1_000);
        Assert.IsType<Operated>(cluster.Ask(1, new DeleteCommand("default", Job.Id)));
        Assert.Equal("COLLECTED", Assert.IsType<Refused>(cluster.Ask(2, Get)).Code);
    }

    [Fact]
    public void The_ID_of_a_Hangfire_job_is_not_denied_while_a_member_is_down()
    {
        var cluster = Started(3);
        cluster.CatchUp();
        var find = new FindCommand("default", "hf/42");
        Assert.Equal("KEY_NOT_FOUND", Assert.IsType<Refused>(cluster.Ask(1, find)).Code);

        cluster.Kill(3);
        cluster.RunFor(3_000);

        Assert.Equal("NO_REPLICA_REACHABLE", Assert.IsType<Refused>(cluster.Ask(1, find)).Code);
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
