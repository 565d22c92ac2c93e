using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Everything;
using Swim.Simulation.Faults;
using Swim.Simulation.Methods;
using Swim.Simulation.Tests.History;
using Swim.Simulation.Tests.Jobs;
using Xunit;

namespace Swim.Simulation.Tests.Methods;

/// <summary>Shows when runs go on and when they wait, with one, two and three owners.</summary>
[Trait("Speed", "Slow")]
public sealed class QuorumTests
{
    [Fact]
    public void A_lone_node_goes_on_after_its_restart()
    {
        var cluster = new MethodCluster(1);
        var orders = cluster.BeginOrders();

        cluster.Crash(0);
        cluster.Inflict(new RestartFault(0));

        cluster.AssertGoOn(orders);
        cluster.AssertEnds();
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void One_of_two_goes_on_while_the_other_is_stopped()
    {
        var cluster = new MethodCluster(2);
        var orders = cluster.BeginOrders(approvals: 2);

        for (var node = 0; node < 2; node++)
        {
            cluster.Stop(node);
            cluster.AssertGoOn(orders);
            cluster.Inflict(new RestartFault(node));
            cluster.Await(() => cluster.Simulator.Nodes[node].Replica!.WhyUnsettled is null);
        }

        cluster.AssertEnds();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Speed", "Long")]
    public void One_of_two_waits_after_a_crash_until_the_other_returns_or_is_removed(bool isRemoved)
    {
        var cluster = new MethodCluster(2);
        var orders = cluster.BeginOrders();

        cluster.Crash(1);
        cluster.AssertWait(orders);
        cluster.Inflict(isRemoved ? new LoseMachineFault(1) : new RestartFault(1));

        cluster.AssertEnds();
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(0, true)]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [Trait("Speed", "Long")]
    public void After_both_have_ended_only_the_one_that_saw_the_other_stop_continues_alone(int restarted, bool isGraceful)
    {
        var cluster = new MethodCluster(2);
        var orders = cluster.BeginOrders(approvals: 2);
        cluster.Await(() => cluster.Simulator.Nodes[0].Replica!.ClusterLevel >= ClusterVersion.V7);
        cluster.Stop(1);
        cluster.AssertGoOn(orders);

        if (isGraceful) cluster.Stop(0);
        else cluster.Crash(0);
        cluster.Inflict(new RestartFault(restarted));

        if (restarted == 0) cluster.AssertGoOn(orders);
        else cluster.AssertWait(orders);
        cluster.AssertEnds();
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Both_of_two_wait_in_a_partition()
    {
        var cluster = new MethodCluster(2);
        var orders = cluster.BeginOrders();

        cluster.Split([0], [1]);

        cluster.AssertWait(orders);
        cluster.AssertEnds();
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Two_that_are_cut_apart_while_both_drain_do_not_go_on_alone()
    {
        var cluster = new MethodCluster(2);
        var orders = cluster.BeginOrders();
        for (var node = 0; node < 2; node++) cluster.Inflict(new DeployFault(node, TimeSpan.FromSeconds(MethodCluster.NoticeSeconds + 5)));
        cluster.Run(2);

        cluster.Split([0], [1]);

        cluster.AssertWait(orders);
        cluster.AssertEnds();
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Two_of_three_go_on_whichever_is_down()
    {
        var cluster = new MethodCluster(3);
        var orders = cluster.BeginOrders(approvals: 3);

        for (var node = 0; node < 3; node++)
        {
            cluster.Crash(node);
            cluster.AssertGoOn(orders);
            cluster.Inflict(new RestartFault(node));
        }

        cluster.AssertEnds();
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void The_minority_stores_runs_and_runs_jobs_while_only_the_majority_decides()
    {
        var cluster = new MethodCluster(3);
        var orders = cluster.BeginOrders();
        cluster.Split([0], [1, 2]);
        cluster.ServeFrom(0);

        var late = cluster.Submit(Statement.Charge);
        cluster.AssertWait(orders);
        var job = Assert.IsType<Submitted>(cluster.Ask(SealingCluster.Submission($"{1:x32}", JobCluster.Quick), 0));
        var shown = Assert.IsType<Shown>(cluster.Ask(new GetCommand(Caller.Namespace, job.Id, TimeSpan.FromSeconds(10)), 0));

        Assert.Equal(TaskState.Succeeded, shown.View.Tasks[0].State);
        Assert.True(late.Run.IsAcknowledged);
        cluster.ServeFrom(1, 2);
        cluster.AwaitApprovals(orders);
        cluster.AssertEnds();
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void An_owner_that_has_lost_its_disk_makes_no_quorum_with_one_that_was_away()
    {
        var cluster = new MethodCluster(3);
        var orders = cluster.BeginOrders(approvals: 2);
        cluster.Crash(0);
        cluster.AssertGoOn(orders);

        cluster.Crash(1);
        cluster.Inflict(new WipeFault(2));
        cluster.Inflict(new RestartFault(0));
        cluster.Inflict(new RestartFault(2));

        cluster.AssertWait(orders);
        cluster.AssertEnds();
    }
}
