using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Methods;
using Swim.Simulation.Tests.History;
using Xunit;
using static Swim.Simulation.Methods.Statement;

namespace Swim.Simulation.Tests.Methods;

/// <summary>A method or a flow that a method calls is a saga of its own.</summary>
[Trait("Speed", "Slow")]
public sealed class ChildWorkflowTests
{
    [Fact]
    public void A_child_undoes_its_charges_before_its_caller_hears_of_the_failure()
    {
        var cluster = new MethodCluster(3);

        cluster.Submit(Charge, Child, Charge, Charge, Reject, Back);

        cluster.AssertEnds(WorkflowState.Failed);
        Assert.Equal(3, cluster.CountOf(MethodDocuments.Refund));
    }

    [Fact]
    public void A_child_that_has_succeeded_is_undone_only_by_the_undo_of_its_call()
    {
        var cluster = new MethodCluster(3);

        cluster.Submit(Child, Charge, Back, UndoableChild, Charge, UndoableFlow, Back, UndoableFlow, Reject);

        cluster.AssertEnds(WorkflowState.Failed);
        Assert.Equal((2, 0), (cluster.CountOf(MethodDocuments.Revoke), cluster.CountOf(MethodDocuments.Refund)));
    }

    // With these keys, the child swallows its cancellation, and some of its charges ignore theirs.
    [Theory]
    [InlineData("order-1")]
    [InlineData("order-16")]
    public void A_cancelled_child_that_returns_undoes_its_late_charges_before_the_next_call_of_its_parent(string key)
    {
        var cluster = new MethodCluster(1);
        Statement[] program = [RacedChild, .. Enumerable.Repeat(Abandon, 8), AwaitApproval, Back, Ship];

        cluster.Submit(MethodDocuments.Submission(key, key, program, MethodDocuments.OfRun()));

        cluster.AssertEnds();
        Assert.Equal(CommandKind.Return, cluster.Ledger.HeadOf(cluster.Children[0].Run)!.Commands[^1].Kind);
        var lastRefund = cluster.Ledger.Executions.Last(static execution => execution.Tool == MethodDocuments.Refund);
        Assert.True(lastRefund.At < cluster.Ledger.Executions.First(static execution => execution.Tool == MethodDocuments.Ship).At);
    }

    [Fact]
    public void A_child_and_its_parent_list_the_stray_effects_of_the_child()
    {
        var cluster = new MethodCluster(1) { Ledger = { HasOldWorkers = true } };

        var order = cluster.Submit([Child, .. Enumerable.Repeat(Abandon, 30), Repeat, Back]);

        cluster.AssertEnds();
        Assert.Equal(1, Assert.Single(order.Run.Status!.StrayEffects).Step);
        Assert.Equal(cluster.Children[0].Run.Status!.StrayEffects.Count, order.Run.View!.Facts!.Rollback!.Owed);
    }

    [Fact]
    public void A_run_with_stray_effects_leaves_the_memory_and_is_kept_and_listed_until_they_are_waived()
    {
        var cluster = new MethodCluster(1, adjust: static world =>
            (world.Archiving, world.Retention) = (SealingCluster.AtOnce, SealingCluster.Keeping(30)))
        {
            Ledger = { HasOldWorkers = true },
        };
        var run = cluster.Submit([Child, .. Enumerable.Repeat(Abandon, 30), Repeat, Back]).Run.Id;
        var strays = new ListCommand("default", ListPlace.Start, 10, 0, "", "", BucketSet.All())
        {
            Search = new([], RollbackView.StrayCode),
        };
        cluster.AssertEnds();

        cluster.Run(80);

        Assert.Equal(0, cluster.Simulator.Nodes[0].Replica!.WorkflowCount);
        Assert.Equal(run, Assert.Single(Assert.IsType<Listed>(cluster.Ask(strays, 0)).Workflows).Place.Id);
        Assert.IsType<Operated>(cluster.Ask(new WaiveCommand("default", run, ""), 0));
        Assert.Empty(Assert.IsType<Listed>(cluster.Ask(strays, 0)).Workflows);
        cluster.Run(40);
        Assert.IsType<Refused>(cluster.Ask(SealingCluster.Get(run), 0));
    }

    [Fact]
    public void Stray_effects_are_owed_beside_the_undos_of_a_child()
    {
        var cluster = new MethodCluster(1) { Ledger = { HasOldWorkers = true } };

        var order = cluster.Submit([CaughtChild, Charge, Reject, Back, .. Enumerable.Repeat(Abandon, 30), Repeat]);

        cluster.AssertEnds();
        Assert.True(order.Run.View!.Facts!.Rollback is { Undone: 1, Owed: > 0 });
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_flow_that_was_cancelled_and_has_succeeded_beyond_a_cut_is_undone_once()
    {
        var (cluster, order, owners) = BeginFlow();
        cluster.OnNextWrite(_ => cluster.Ledger.Executions.Count > 0, () => cluster.Split(owners[..1], owners[1..]));
        order.Signal();
        cluster.Await(() => cluster.CountOf(MethodDocuments.Work) == 1);

        order.Force();

        AssertUndoneOnce(cluster, order, owners);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_flow_whose_late_success_only_the_old_planner_has_noted_is_undone_once()
    {
        var (cluster, order, owners) = BeginFlow();
        cluster.Simulator.LookEvery = TimeSpan.FromMilliseconds(10);
        order.Signal();
        cluster.Await(() => cluster.CountOf(MethodDocuments.Work) == 1);
        cluster.Simulator.LookEvery = TimeSpan.FromMilliseconds(250);

        cluster.OnNextWrite(static cell => cell.Key.Kind == CellKind.Result, () => cluster.Split(owners[..1], owners[1..]));
        order.Force();

        AssertUndoneOnce(cluster, order, owners);
    }

    private static (MethodCluster Cluster, MethodClient Order, int[] Owners) BeginFlow()
    {
        var cluster = new MethodCluster(3);
        var order = cluster.Submit(Retract, AwaitApproval, UndoableFlow);
        cluster.AwaitApprovals([order]);
        var owners = cluster.OwnersOf(order);
        cluster.KeepWorkerOf(owners[0], seconds: 40);
        return (cluster, order, owners);
    }

    private static void AssertUndoneOnce(MethodCluster cluster, MethodClient order, int[] owners)
    {
        cluster.ServeFrom(owners[1..]);
        cluster.Await(() => order.Run.HasEnded);
        cluster.Simulator.Heal();
        cluster.Run(MethodCluster.NoticeSeconds);

        cluster.AssertEnds(WorkflowState.Cancelled);
        Assert.Equal(1, cluster.CountOf(MethodDocuments.Revoke) + cluster.CountOf(MethodDocuments.Refund));
    }
}
