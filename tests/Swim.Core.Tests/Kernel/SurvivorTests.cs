using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Kernel;

/// <summary>What the nodes of a small cluster answer and report while others are down.</summary>
public sealed class SurvivorTests
{
    private const string Echo = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""";
    private const int AtOnceMs = 20;
    private static readonly SubmitCommand Job = KernelCluster.Submission(Echo);
    private static readonly FindCommand Find = new("default", Job.Key);
    private static readonly GetCommand Get = new("default", Job.Id, TimeSpan.FromSeconds(3));
    private static readonly RemoveMemberCommand Remove = new(new NodeId(2), Force: false);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_survivor_of_two_answers_at_once_and_says_that_it_has_one_copy(bool isOrderly)
    {
        var cluster = Started(2);
        if (isOrderly) cluster.Stop(2);
        else cluster.Kill(2);

        var pause = new ScheduleCommand("default", "s", ScheduleAction.Pause);
        Assert.Equal(isOrderly ? "KEY_NOT_FOUND" : "NO_REPLICA_REACHABLE", CodeOf(cluster.Ask(1, Find, AtOnceMs)));
        Assert.Equal(isOrderly ? "SCHEDULE_NOT_FOUND" : "NO_REPLICA_REACHABLE", CodeOf(cluster.Ask(1, pause, AtOnceMs)));
        Assert.Equal("SCHEDULE_NOT_FOUND", CodeOf(cluster.Ask(1, pause with { Action = ScheduleAction.Get }, AtOnceMs)));
        Assert.Equal(AckLevel.Local, Assert.IsType<Submitted>(cluster.Ask(1, Job, AtOnceMs)).Acked);
        Assert.Equal(WorkflowState.Succeeded, Assert.IsType<Shown>(cluster.Ask(1, Get, AtOnceMs)).View.State);
    }

    [Fact]
    public void After_a_start_alone_a_key_that_the_other_may_have_fails_at_once()
    {
        var cluster = Started(2);
        cluster.Stop(1);
        cluster.Ask(2, Job);
        cluster.Stop(2);
        cluster.Restart(1);
        cluster.RunFor(3_000);

        var refusal = Assert.IsType<Refused>(cluster.Ask(1, Find, AtOnceMs));

        Assert.Equal("NO_REPLICA_REACHABLE", refusal.Code);
        Assert.Contains("member n2 is down", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("NO_MAJORITY", CodeOf(cluster.Ask(1, Remove)));
    }

    [Fact]
    public void An_ID_is_not_denied_while_the_other_may_only_be_cut_off()
    {
        var cluster = Started(2);
        cluster.Cut(2);
        cluster.Ask(2, Job);

        Assert.Equal("NO_REPLICA_REACHABLE", CodeOf(cluster.Ask(1, Get, 30_000)));
        Assert.Equal("NO_MAJORITY", CodeOf(cluster.Ask(1, Remove)));
    }

    [Fact]
    public void A_member_that_stops_before_its_work_of_a_partition_is_copied_is_still_needed()
    {
        var cluster = Started(2);
        cluster.Cut(2);
        cluster.Ask(2, Job);
        cluster.Heal();
        cluster.Stop(2);

        Assert.Equal("NO_REPLICA_REACHABLE", CodeOf(cluster.Ask(1, Get, 30_000)));
        Assert.Equal("NO_MAJORITY", CodeOf(cluster.Ask(1, Remove)));
    }

    [Fact]
    public void A_member_that_has_stopped_in_order_is_reported_and_removed_without_force()
    {
        var cluster = Started(2);
        cluster.Stop(2);
        Assert.Equal("NO_REPLICA_REACHABLE", CodeOf(cluster.Ask(1, Get, AtOnceMs)));
        cluster.RunFor(29_000);
        Assert.Null(ReportOf(cluster, 1));
        cluster.RunFor(4_000);

        Assert.Matches($"^Member n2 is down.*'swim remove {Remove.Node}'.*one disk only", ReportOf(cluster, 1));
        Assert.IsType<MemberRemoved>(cluster.Ask(1, Remove, AtOnceMs));
        cluster.Gone(2);
        cluster.RunFor(2_000);
        Assert.Null(ReportOf(cluster, 1));
    }

    [Fact]
    public void Members_that_were_replaced_with_empty_directories_are_named_and_hold_up_no_lookup()
    {
        var cluster = Started(4, absent: 2);
        cluster.Ask(1, Job);
        foreach (var node in (int[])[1, 2])
        {
            cluster.Kill(node);
            cluster.Replace(node, node + 2);
            cluster.RunFor(35_000);
        }

        Assert.Equal(new Found(Job.Id), cluster.Ask(3, Find, AtOnceMs));
        for (var key = 0; key < 20; key++) Assert.Equal("KEY_NOT_FOUND", CodeOf(cluster.Ask(4, Find with { Key = $"{key}" }, AtOnceMs)));
        Assert.Matches("^Member n1 is down, and a node with a new directory.*--force.*Member n2 is down, and", ReportOf(cluster, 4));
    }

    [Fact]
    public void A_member_that_starts_awaits_its_first_repair_with_the_other()
    {
        var cluster = Started(2);
        cluster.Stop(1);
        cluster.IsLost = static (from, to, _) => from != to;
        cluster.Restart(1);
        cluster.RunFor(3_000);
        Assert.Equal([true, false], cluster.Replicas.Values.Select(static node => node.AwaitsPartner));

        cluster.IsLost = static (_, _, _) => false;
        cluster.RunFor(15_000);

        Assert.Equal([false, false], cluster.Replicas.Values.Select(static node => node.AwaitsPartner));
    }

    [Fact]
    public void With_one_replica_nobody_answers_for_the_owner()
    {
        var cluster = new KernelCluster(2, replicas: 1);
        cluster.RunFor(3_000);
        cluster.Ask(1, Job);
        var owner = (int)cluster.Replicas[new NodeId(1)].Placement!.Map.HomeOwners(Job.Bucket)[0].Value;
        cluster.Stop(owner);

        Assert.Equal("NO_REPLICA_REACHABLE", CodeOf(cluster.Ask(3 - owner, Find, AtOnceMs)));
        Assert.Equal("NO_MAJORITY", CodeOf(cluster.Ask(3 - owner, Remove with { Node = new NodeId((ulong)owner) })));
    }

    [Fact]
    public void A_member_that_is_up_and_confirms_nothing_is_reported_until_it_does()
    {
        var cluster = Started(2);
        cluster.IsLost = static (from, to, _) => from != to;
        cluster.Ask(1, Job);
        cluster.RunFor(40_000);
        Assert.StartsWith("Member n2 is up, but confirms no writes.", ReportOf(cluster, 1), StringComparison.Ordinal);

        cluster.IsLost = static (_, _, _) => false;
        cluster.RunFor(60_000);

        Assert.Null(ReportOf(cluster, 1));
    }

    [Fact]
    public void A_lone_node_reports_only_work_that_nobody_serves()
    {
        var cluster = Started(1);
        var job = KernelCluster.Submission("""{"tasks":[{"id":"a","tool":"mail:send"}]}""");
        cluster.Ask(1, job);
        cluster.RunFor(290_000);
        Assert.Null(ReportOf(cluster, 1));
        cluster.RunFor(30_000);
        Assert.Matches("^Tasks of mail:send .* No worker serves the pool 'mail'", ReportOf(cluster, 1));

        cluster.Ask(1, new CancelCommand("default", job.Id));
        cluster.RunFor(10_000);

        Assert.Null(ReportOf(cluster, 1));
    }

    private static KernelCluster Started(int nodes, int absent = 0)
    {
        var cluster = new KernelCluster(nodes, absent: absent);
        cluster.RunFor(3_000);
        return cluster;
    }

    private static string CodeOf(Reply reply) => Assert.IsType<Refused>(reply).Code;

    private static string? ReportOf(KernelCluster cluster, int node) => cluster.Replicas[new NodeId((ulong)node)].DegradedReason;
}
