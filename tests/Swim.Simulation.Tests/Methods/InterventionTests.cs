using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Faults;
using Swim.Simulation.Methods;
using Swim.Simulation.Network;
using Xunit;
using static Swim.Simulation.Methods.Statement;

namespace Swim.Simulation.Tests.Methods;

/// <summary>People retry runs, and cancel them by force.</summary>
[Trait("Speed", "Slow")]
public sealed class InterventionTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_retry_reaches_the_failed_step_of_a_child_although_the_planner_crashes(bool isFlow)
    {
        var cluster = new MethodCluster(3);
        var order = cluster.Submit(Ship, Child, Ship, isFlow ? StumblingFlow : Stumble, Back);
        cluster.Await(() => order.Run.HasEnded);
        Assert.Equal(WorkflowState.Failed, order.Run.View!.State);
        var owners = cluster.OwnersOf(order);
        cluster.OnNextWrite(cell => cell.Key.Workflow == cluster.Children[0].Run.Id, () => cluster.Split(owners[..1], owners[1..]));

        order.Retry();
        cluster.Run(1);
        cluster.Crash(owners[0]);
        cluster.Run(MethodCluster.NoticeSeconds);

        cluster.AssertEnds();
        Assert.Equal(2, cluster.Ledger.Executions.Count(static one => one.Tool == MethodDocuments.Ship));
    }

    [Fact]
    public void After_an_outage_a_cancellation_does_not_overtake_a_signal_that_arrived_during_a_delay()
    {
        var cluster = new MethodCluster(1);
        var order = cluster.Submit(Sleep, AwaitApproval, AwaitApproval);
        cluster.Await(() => cluster.Ledger.Decisions.Any());
        cluster.Simulator.MethodWorkers[0].Crash(TimeSpan.FromSeconds(20));
        var signal = order.Signal();
        cluster.Run(10);

        order.Cancel();

        cluster.AssertPromises();
        Assert.Equal([signal.Id], cluster.Ledger.LastOf(order.Run)!.ReceivedEventIds);
    }

    [Fact]
    public void Force_ends_a_tree_without_its_code_and_undoes_its_charges()
    {
        var (cluster, order) = BeginTree();
        var decisions = cluster.Ledger.Decisions.Count();

        order.Force();

        cluster.AssertEnds(WorkflowState.Cancelled);
        Assert.Equal((decisions, 2), (cluster.Ledger.Decisions.Count(), cluster.CountOf(MethodDocuments.Refund)));
    }

    [Fact]
    public void A_tree_that_was_forced_with_its_effects_kept_continues_after_a_retry()
    {
        var (cluster, order) = BeginTree();
        order.Force(keepsEffects: true);
        cluster.Await(() => order.Run.HasEnded);

        Assert.IsType<Operated>(cluster.AnswerTo(order.Retry()));
        cluster.Run(5);
        cluster.Children[0].Signal();

        cluster.AssertEnds();
        Assert.Equal((2, 0), (cluster.CountOf(MethodDocuments.Charge), cluster.CountOf(MethodDocuments.Refund)));
    }

    [Fact]
    public void After_a_retry_the_next_call_waits_for_the_kept_effects_of_a_stopped_grandchild()
    {
        var cluster = new MethodCluster(3);
        Statement[] program = [RacedChild, Child, Charge, AwaitApproval, Back, Back, Repeat];

        // With this order name, the grandchild charges before the race ends, and the child is called without background cleanup.
        var order = cluster.Submit(MethodDocuments.Submission("a", "a", program, MethodDocuments.OfRun()));
        var isChildStopped = false;
        cluster.OnNextWrite(static cell => cell.Key.Kind == CellKind.PhaseEntered, () => isChildStopped = true);
        cluster.Simulator.LookEvery = TimeSpan.FromMilliseconds(1);
        cluster.Await(() => isChildStopped);
        cluster.Simulator.LookEvery = TimeSpan.FromMilliseconds(250);
        Assert.True(cluster.Children[0].Run.Parent is (_, { CleansUpInBackground: false }));
        order.Force(keepsEffects: true);
        cluster.Await(() => order.Run.HasEnded);
        Assert.Equal((1, 0), (cluster.CountOf(MethodDocuments.Charge), cluster.CountOf(MethodDocuments.Refund)));
        var before = cluster.Ledger.Executions.Count;

        Assert.IsType<Operated>(cluster.AnswerTo(order.Retry()));

        cluster.AssertEnds();
        string[] expected = [MethodDocuments.Refund, MethodDocuments.Work, MethodDocuments.Work];
        Assert.Equal(expected, cluster.Ledger.Executions.Skip(before).Select(static execution => execution.Tool));
    }

    [Fact]
    public void Force_ends_a_run_whose_firm_decision_is_on_no_owner()
    {
        var cluster = new MethodCluster(3);
        var order = cluster.Submit(Charge, AwaitApproval, Child, Charge, AwaitApproval, Back);
        cluster.AwaitApprovals([order]);
        var owners = cluster.OwnersOf(order);
        var pushed = new List<DeltaFrame>();
        cluster.Split(owners[..2], owners[2..]);
        cluster.Intercept(message =>
        {
            if (message is PushCells push) pushed.AddRange(push.Frames);
            return message;
        });
        order.Signal();
        cluster.Await(() => cluster.Children.Count > 0);
        cluster.AwaitApprovals(cluster.Children);
        foreach (var owner in owners[..2]) cluster.Inflict(new WipeFault(owner));

        // The pushes reach the third owner late, but for those with the decision.
        pushed.RemoveAll(frame => frame.Cells.Any(cell => cell.Key.Kind == CellKind.JournalEntry && cell.Key.Workflow == order.Run.Id));
        ((IReceiver)cluster.Simulator.Nodes[owners[2]]).OnFrame(owners[0], PeerCodec.Encode(new PushCells(pushed)));
        cluster.Simulator.Heal();
        cluster.Run(MethodCluster.NoticeSeconds);
        var refusal = Assert.IsType<Refused>(cluster.Ask(new CancelCommand(order.Run.Submit.Namespace, order.Run.Id), owners[2]));
        Assert.Contains("--force", refusal.Message, StringComparison.Ordinal);

        order.Force();

        cluster.AssertPromises(hasLostQuorum: true);
        Assert.Equal(WorkflowState.Cancelled, order.Run.View!.State);
        Assert.Equal(2, cluster.CountOf(MethodDocuments.Refund));
    }

    private static (MethodCluster Cluster, MethodClient Order) BeginTree()
    {
        var cluster = new MethodCluster(3);
        var order = cluster.Submit(Charge, Child, Charge, AwaitApproval, Back);
        cluster.Await(() => cluster.Children.Count > 0);
        cluster.AwaitApprovals(cluster.Children);
        return (cluster, order);
    }
}
