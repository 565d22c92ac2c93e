using Swim.Core.Primitives;
using Swim.Simulation.Faults;
using Swim.Simulation.Tests.History;
using Xunit;

namespace Swim.Simulation.Tests.Methods;

/// <summary>Runs keep their histories when they get other owners, and wait where the new owners might lack a decision.</summary>
[Trait("Speed", "Slow")]
public sealed class RingChangeTests
{
    [Fact]
    public void Runs_go_on_while_one_node_becomes_five_and_the_first_four_leave()
    {
        var cluster = new MethodCluster(1, spares: 4);
        var orders = cluster.BeginOrders(approvals: 8);

        for (var node = 1; node < 5; node++)
        {
            cluster.Inflict(new JoinFault(node));
            cluster.AssertGoOn(orders);
        }

        for (var node = 0; node < 4; node++)
        {
            cluster.Inflict(new LeaveFault(node) { StayMin = 1 });
            cluster.AssertGoOn(orders);
            cluster.Await(() => cluster.Simulator.Nodes[node].HasLeft);
        }

        cluster.AssertEnds();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Speed", "Long")]
    public void Runs_go_on_while_all_pods_are_replaced(int pods)
    {
        var cluster = new MethodCluster(pods, spares: pods, arePods: true);
        var orders = cluster.BeginOrders(approvals: 2);

        cluster.Inflict(new RolloutFault(1));
        cluster.AssertGoOn(orders);
        cluster.Await(() => cluster.Simulator.Nodes.Take(pods).All(static pod => pod.HasLeft));

        cluster.AssertGoOn(orders);
        cluster.AssertEnds();
    }

    [Theory, InlineData(1), InlineData(3)]
    [Trait("Speed", "Long")]
    public void Open_runs_give_up_the_writer_ids_of_replaced_nodes(int size)
    {
        // With this limit, a bucket is crowded at 8 writer IDs.
        const int Replacements = 14, Limit = 2;
        var cluster = new MethodCluster(size, Replacements, adjust: static world =>
            (world.WritersLimit, world.Retention) = (Limit, SealingCluster.Keeping(60)));
        var orders = cluster.BeginOrders(approvals: Replacements + 1);

        for (var oldest = 0; oldest < Replacements; oldest++)
        {
            cluster.Inflict(new JoinFault(oldest + size));
            cluster.Run(3);
            cluster.Inflict(new LeaveFault(oldest) { StayMin = 1 });
            cluster.Await(() => cluster.Simulator.Nodes[oldest].HasLeft);
            cluster.AssertGoOn(orders);
            cluster.Run(4);
        }

        cluster.Await(() => cluster.Simulator.UpNodes.All(node => orders.TrueForAll(
            order => node.Replica!.FindInMemory(Buckets.BucketOf(order.Run.Id.Place))!.Context.WriterCount < 8)));
        cluster.AssertGoOn(orders);
        cluster.AssertEnds();
    }

    [Fact]
    public void A_minority_gets_no_quorum_by_new_members()
    {
        var cluster = new MethodCluster(3, spares: 2);
        var orders = cluster.BeginOrders(approvals: 2);
        cluster.Split([0, 3, 4], [1, 2]);
        cluster.ServeFrom(1, 2);
        cluster.AssertGoOn(orders);

        cluster.Inflict(new JoinFault(3));
        cluster.Inflict(new JoinFault(4));
        cluster.ServeFrom(0, 3, 4);

        cluster.AssertWait(orders);
        cluster.AssertEnds();
    }

    [Fact]
    public void A_node_that_crashes_just_after_others_have_joined_still_waits_for_them()
    {
        var cluster = new MethodCluster(3, spares: 1);
        var orders = cluster.BeginOrders(approvals: 2);
        cluster.Inflict(new JoinFault(3));
        cluster.Run(2);
        cluster.Crash(3);
        cluster.Split([3], [0, 1, 2]);
        cluster.AssertGoOn(orders);

        cluster.Inflict(new RestartFault(3));

        Assert.Equal(4, cluster.Simulator.Nodes[3].Members!.Members.Count);
        cluster.ServeFrom(3);
        cluster.Run(60);
        cluster.AssertWait(orders);
        cluster.AssertEnds();
    }

    [Fact]
    public void A_new_member_does_not_replace_the_one_of_two_that_went_on_alone()
    {
        var cluster = new MethodCluster(2, spares: 1);
        var orders = cluster.BeginOrders(approvals: 2);
        cluster.Stop(0);
        cluster.AssertGoOn(orders);

        cluster.Crash(1);
        cluster.Inflict(new RestartFault(0));
        cluster.Inflict(new JoinFault(2));

        cluster.AssertWait(orders);
        cluster.AssertEnds();
    }

    [Fact]
    public void A_removal_gives_no_quorum_to_members_that_have_missed_decisions()
    {
        var cluster = new MethodCluster(3, spares: 1);
        var orders = cluster.BeginOrders(approvals: 2);
        cluster.Crash(0);
        cluster.AssertGoOn(orders);

        cluster.Crash(1);
        cluster.Inflict(new LoseMachineFault(2));
        cluster.Inflict(new RestartFault(0));
        cluster.Run(MethodCluster.NoticeSeconds);
        cluster.Inflict(new JoinFault(3));

        cluster.AssertWait(orders);
        cluster.AssertEnds();
    }

    [Fact]
    public void A_node_that_was_away_counts_a_member_that_has_come_and_gone_meanwhile()
    {
        var cluster = new MethodCluster(3, spares: 2);
        var orders = cluster.BeginOrders(approvals: 2);
        cluster.Crash(2);
        cluster.Inflict(new JoinFault(3));
        cluster.AssertGoOn(orders);

        cluster.Crash(0);
        cluster.Inflict(new LoseMachineFault(3));
        cluster.Await(() => cluster.Simulator.Nodes[1].Replica!.Placement!.HasLeft(cluster.Simulator.Nodes[3].Id));
        cluster.Inflict(new RestartFault(2));
        cluster.Inflict(new JoinFault(4));

        cluster.AssertWait(orders);
        cluster.AssertEnds();
    }

    [Fact]
    public void Runs_go_on_while_a_lost_member_is_removed_and_replaced()
    {
        var cluster = new MethodCluster(3, spares: 1);
        var orders = cluster.BeginOrders(approvals: 2);

        cluster.Inflict(new LoseMachineFault(1));
        cluster.AssertGoOn(orders);
        cluster.Inflict(new JoinFault(3));

        cluster.AssertGoOn(orders);
        cluster.AssertEnds();
    }

    [Fact]
    public void New_pods_wait_for_the_only_old_one_while_it_is_down()
    {
        var cluster = new MethodCluster(1, spares: 2, arePods: true);
        var orders = cluster.BeginOrders();
        cluster.Crash(0);

        cluster.Inflict(new AddPodFault());
        cluster.Inflict(new AddPodFault());
        cluster.Submit(orders[0].Run.Submit);
        cluster.Run(MethodCluster.NoticeSeconds);

        cluster.Simulator.Heal();
        cluster.AssertGoOn(orders);
        cluster.AssertEnds();
    }
}
