using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Faults;
using Swim.Simulation.Methods;
using Xunit;
using static Swim.Simulation.Methods.Statement;

namespace Swim.Simulation.Tests.Methods;

/// <summary>A run with two histories is reported, and halts until somebody forces it.</summary>
[Trait("Speed", "Slow")]
public sealed class ForkTests
{
    private const string Halts = "ForksHalt";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Speed", "Long")]
    public void Nothing_starts_after_a_fork_until_the_run_is_forced(bool keepsEffects)
    {
        var (cluster, order) = Begin(Charge, AwaitApproval, Charge, AwaitApproval, Ship);

        Fork(cluster, () => Approve(cluster, order, charges: 2), () => Approve(cluster, order, charges: 3));

        var report = AssertHalts(cluster, order);
        var steps = cluster.Ledger.Executions.Select(static one => (one.Tool, (WorkflowId?)one.Attempt.Id.Workflow)).Distinct().ToList();
        Assert.Equal(steps[2..4], report.Lost.Select(static step => (step.Name, step.Child)));
        Assert.Equal(steps[4..], report.Kept.Select(static step => (step.Name, step.Child)));
        Settle(cluster, order, keepsEffects);
        Assert.Equal((WorkflowState.Cancelled, keepsEffects ? 0 : 3), (order.Run.View!.State, cluster.CountOf(MethodDocuments.Refund)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Speed", "Long")]
    public void A_fork_in_a_child_halts_the_tree_and_is_settled_at_its_top(bool keepsEffects)
    {
        var (cluster, order) = Begin(Charge, Child, Retract, AwaitApproval, Charge, AwaitApproval, Ship, Back);
        var child = Assert.Single(cluster.Children);

        Fork(cluster, () => Approve(cluster, child, charges: 2), () => Approve(cluster, child, charges: 3));

        Assert.Equal([child.Run.Id], AssertHalts(cluster, order).Children);
        Assert.Equal([MethodDocuments.Work, MethodDocuments.Charge], AssertHalts(cluster, child).Lost.Select(static step => step.Name));
        Assert.Equal("IS_CHILD", Assert.IsType<Refused>(cluster.AnswerTo(child.Force())).Code);
        Settle(cluster, order, keepsEffects);
        Assert.Equal((WorkflowState.Cancelled, keepsEffects ? 0 : 3), (order.Run.View!.State, cluster.CountOf(MethodDocuments.Refund)));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Force_undoes_a_child_of_the_lost_branch_whose_success_its_caller_never_heard_of()
    {
        var (cluster, order) = Begin(Retract, AwaitApproval, UndoableChild, Charge, Back, AwaitApproval);
        var owners = cluster.OwnersOf(order);
        cluster.OnNextWrite(
            cell => cell.Key.Kind == CellKind.Result && cell.Key.Workflow == cluster.Children.FirstOrDefault()?.Run.Id,
            () => cluster.Split(owners[..1], owners[1..]));

        Fork(cluster, () => Approve(cluster, order, charges: 1), () => Approve(cluster, order, charges: 2));

        AssertHalts(cluster, order);
        Settle(cluster, order);
        Assert.Equal((2, 0), (cluster.CountOf(MethodDocuments.Revoke), cluster.CountOf(MethodDocuments.Refund)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Speed", "Long")]
    public void Force_ends_the_children_of_both_branches_and_undoes_their_charges(bool plannerRunsOn)
    {
        var (cluster, order) = Begin(Retract, AwaitApproval, Child, Charge, AwaitApproval, Back);

        Fork(cluster, () => Approve(cluster, order, charges: 1), () => Approve(cluster, order, charges: 2), plannerRunsOn);

        AssertHalts(cluster, order);
        Settle(cluster, order);
        Assert.Equal((2, 2), (cluster.Children.Count, cluster.CountOf(MethodDocuments.Refund)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Speed", "Long")]
    public void Where_one_side_has_shipped_and_the_other_refunded_no_further_undo_starts(bool shipsFirst)
    {
        var (cluster, order) = Begin(Charge, AwaitApproval, Charge, Ship);
        Action ship = () => Approve(cluster, order, charges: 2);
        Action refund = () => cluster.AnswerTo(order.Cancel());

        Fork(cluster, shipsFirst ? ship : refund, shipsFirst ? refund : ship);

        var report = AssertHalts(cluster, order);
        Assert.Equal((1, 1), (cluster.CountOf(MethodDocuments.Ship), cluster.CountOf(MethodDocuments.Refund)));
        Assert.Equal(["ends as cancelled", "returns"], new[] { report.Kept[^1].Name, report.Lost[^1].Name }.Order());
        Assert.Equal("ROLLED_BACK", Assert.IsType<Refused>(cluster.AnswerTo(order.Force(keepsEffects: true))).Code);
        Settle(cluster, order);
        Assert.Equal((WorkflowState.Cancelled, 2), (order.Run.View!.State, cluster.CountOf(MethodDocuments.Refund)));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Force_ends_a_child_of_the_kept_branch_although_the_run_has_ended_on_the_other()
    {
        var (cluster, order) = Begin(Retract, AwaitApproval, Child, Charge, AwaitApproval, Back);

        Fork(cluster, () => cluster.AnswerTo(order.Cancel()), () => Approve(cluster, order, charges: 1));

        Assert.Equal(MethodDocuments.Method, Assert.Single(AssertHalts(cluster, order).Kept).Name);
        Settle(cluster, order);
        Assert.Equal(1, cluster.CountOf(MethodDocuments.Refund));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_run_that_has_ended_on_both_branches_keeps_its_end_when_it_is_forced()
    {
        var (cluster, order) = Begin(Retract, AwaitApproval, Charge);

        Fork(cluster, () => Approve(cluster, order, charges: 1), () => Approve(cluster, order, charges: 2));

        AssertHalts(cluster, order);
        Assert.True(order.Run.HasEnded);
        Settle(cluster, order);
        Assert.Equal((WorkflowState.Succeeded, 0), (order.Run.View!.State, cluster.CountOf(MethodDocuments.Refund)));
    }

    [Fact]
    public void A_forced_cancel_on_one_branch_does_not_settle_the_fork()
    {
        var (cluster, order) = Begin(Charge, AwaitApproval, Charge, Ship);

        Fork(cluster, () => cluster.AnswerTo(order.Force()), () => Approve(cluster, order, charges: 2));

        AssertHalts(cluster, order);
        Settle(cluster, order);
    }

    [Fact]
    public void Two_clusters_that_have_run_one_key_report_a_fork_when_they_are_joined()
    {
        var cluster = new MethodCluster(1, spares: 1);
        cluster.Inflict(new SeedsFault(1, 1));
        cluster.Inflict(new JoinFault(1));
        cluster.Ledger.StartWorker(cluster.Simulator.Nodes[1]);
        cluster.ServeFrom(0);
        var order = cluster.Submit(Charge, AwaitApproval, Ship);
        cluster.AwaitApprovals([order]);
        Assert.IsType<Submitted>(cluster.Ask(order.Run.Submit, 1));
        cluster.Await(() => cluster.CountOf(MethodDocuments.Charge) == 2);
        cluster.Run(5);

        cluster.Inflict(new SeedsFault(1, 0));
        cluster.Stop(1);

        var report = AssertHalts(cluster, order);
        Assert.Equal((2, 2), (report.Kept.Count, report.Lost.Count));
        order.Force();
        cluster.Await(() => order.Run is { HasEnded: true, IsHalted: false });
        Assert.Equal(2, cluster.CountOf(MethodDocuments.Refund));
    }

    private static (MethodCluster Cluster, MethodClient Order) Begin(params Statement[] program)
    {
        var cluster = new MethodCluster(3);
        var order = cluster.Submit(program);
        cluster.Run(10);
        return (cluster, order);
    }

    private static void Approve(MethodCluster cluster, MethodClient run, int charges)
    {
        run.Signal();
        cluster.Await(() => cluster.CountOf(MethodDocuments.Charge) == charges);
    }

    // Two owners decide without the third. Then one is down, and the other decides again with the third, from an old copy of its disk.
    private static void Fork(MethodCluster cluster, Action first, Action second, bool plannerRunsOn = false)
    {
        var owners = cluster.Simulator.Owners.Of(cluster.Ledger.Runs[0].Id).Select(static node => node.Index).ToArray();
        cluster.Crash(owners[2]);
        cluster.Inflict(new BackupFault(owners[1]));
        first();
        cluster.Run(MethodCluster.NoticeSeconds);
        if (plannerRunsOn) cluster.Split(owners[..1], owners[1..]);
        else cluster.Crash(owners[0]);
        cluster.Ledger.StartWorker(cluster.Simulator.Nodes[owners[1]]);
        cluster.Inflict(new RestoreFault(owners[1]));
        foreach (var owner in owners[1..]) cluster.Inflict(new RestartFault(owner));
        second();
        cluster.Run(MethodCluster.NoticeSeconds);
    }

    private static ForkReport AssertHalts(MethodCluster cluster, MethodClient client)
    {
        var before = (cluster.Ledger.Executions.Count, cluster.Ledger.Decisions.Count());
        cluster.Simulator.Heal();
        cluster.Run(MethodCluster.NoticeSeconds);
        client.Signal();
        cluster.Run(5);
        Assert.True(before == (cluster.Ledger.Executions.Count, cluster.Ledger.Decisions.Count()), $"{Halts}: the run has gone on");
        Assert.True(client.Run.IsHalted, $"{Halts}: the status shows no fork");
        var list = new ListCommand(client.Run.Submit.Namespace, ListPlace.Start, 10, 0, "", "", BucketSet.All()) { Focus = new(Concerns.Blocked) };
        Assert.Contains(Assert.IsType<Listed>(cluster.Ask(list, 0)).Workflows, listed => listed.Place.Id == client.Run.Root.Id);
        return Assert.IsType<ForkReport>(client.Run.View!.Merges?.Fork);
    }

    private static void Settle(MethodCluster cluster, MethodClient order, bool keepsEffects = false)
    {
        var executions = cluster.Ledger.Executions.Count;
        Assert.IsType<Operated>(cluster.AnswerTo(order.Force(keepsEffects)));
        cluster.AssertPromises(hasLostQuorum: true);
        Assert.All(cluster.Ledger.Executions.Skip(executions), static one => Assert.True(one.IsUndo));
        Assert.NotNull(order.Run.View!.Merges?.Fork);
    }
}
