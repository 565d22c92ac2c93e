using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Simulation.Faults;
using Swim.Simulation.Methods;
using Xunit;

namespace Swim.Simulation.Tests.Methods;

/// <summary>Sets up the moments in which a run could get a second history, or lose an effect.</summary>
[Trait("Speed", "Slow")]
public sealed class JournalTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [Trait("Speed", "Long")]
    public void A_method_with_every_statement_keeps_its_promises(bool fails, bool drains)
    {
        var cluster = new MethodCluster(3);

        var last = fails ? Statement.Reject : Statement.Throw;
        Statement[] loops = [Statement.Auction, Statement.LateRace, Statement.Drain];
        var program = Enum.GetValues<Statement>().Where(statement => statement <= last && (drains || !loops.Contains(statement)));
        var order = cluster.Submit([.. program]);
        cluster.Await(() => order.Run.IsAcknowledged);
        for (var left = 5; left > 0; left--) order.Signal();

        cluster.AssertEnds(fails ? WorkflowState.Failed : WorkflowState.Succeeded);
        Assert.Equal(fails, cluster.Ledger.Executions.Exists(static execution => execution.Tool == MethodDocuments.Refund));
        Assert.Equal(drains, order.Run.Status!.UnreceivedEvents.Count == 0);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Delays_keep_their_length_after_a_decision_from_the_future_was_restamped()
    {
        var cluster = new MethodCluster(1);
        cluster.Inflict(new WrongClocksFault([0], TimeSpan.FromDays(365)));
        cluster.Run(20);
        var order = cluster.Submit(Statement.Charge, Statement.AwaitApproval, Statement.Sleep, Statement.Sleep);
        cluster.Run(5);
        Assert.True(cluster.Ledger.HeadOf(order.Run)!.Request.TimeMs > cluster.Simulator.TrueMs + TimeSpan.MillisecondsPerDay);

        cluster.Inflict(new WrongClocksFault([0], TimeSpan.Zero));
        cluster.Inflict(new RestampFault());
        order.Signal();

        cluster.Await(() => order.Run.HasEnded);
        cluster.AssertEnds();
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_decision_that_only_its_planner_has_is_replaced_unseen()
    {
        var (cluster, order, owners) = Begin(Statement.Charge, Statement.AwaitApproval);
        cluster.ServeFrom(owners[0]);
        cluster.OnNextWrite(static cell => cell.Key.Kind == CellKind.JournalEntry, () => cluster.Split(owners[..1], owners[1..]));

        order.Signal();
        cluster.Run(10);
        cluster.ServeFrom(owners);
        cluster.AwaitApprovals([order]);
        cluster.Simulator.Heal();
        cluster.Run(MethodCluster.NoticeSeconds);
        order.Signal();

        cluster.AssertEnds();
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_new_planner_waits_for_the_decisions_that_it_has_missed()
    {
        var (cluster, order, owners) = Begin(Statement.AwaitApproval);
        cluster.KeepWorkerOf(owners[2], seconds: 10);
        cluster.ServeFrom(owners[0]);
        cluster.Intercept(message => message is RepairCells && !cluster.Simulator.IsHealed ? new PushCells([]) : message);
        cluster.Inflict(new CutFault([owners[0]], [owners[1]]));
        cluster.AssertGoOn([order]);

        cluster.Crash(owners[0]);
        cluster.ServeFrom(owners[1]);

        cluster.AssertWait([order]);
        cluster.AssertEnds();
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void An_event_that_is_lost_with_its_planner_was_not_acknowledged()
    {
        var (cluster, order, owners) = Begin();
        cluster.ServeFrom(owners[0]);
        cluster.Split(owners[..1], owners[1..]);
        order.Signal();
        cluster.Run(MethodCluster.NoticeSeconds);

        cluster.Inflict(new WipeFault(owners[0]));
        cluster.ServeFrom(owners[1..]);
        order.Signal();

        cluster.AssertEnds();
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_step_that_may_run_once_does_not_begin_on_a_claim_that_only_its_planner_has()
    {
        var (cluster, order, owners) = Begin(Statement.Ship);
        cluster.KeepWorkerOf(owners[0], seconds: 10);
        cluster.OnNextWrite(static cell => cell.Key.Kind == CellKind.Lineage, () => cluster.Split(owners[..1], owners[1..]));

        order.Signal();
        cluster.Run(MethodCluster.NoticeSeconds);

        cluster.AssertEnds();
        Assert.Single(cluster.Ledger.Executions);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void The_late_answer_of_an_earlier_attempt_is_dropped()
    {
        var (cluster, order, owners) = Begin(Statement.Charge);
        cluster.KeepWorkerOf(owners[1], seconds: 60);
        var answers = new List<AttemptEnded>();
        cluster.Intercept(message => message is AttemptEnded ended ? Delay(ended) : message);

        order.Signal();

        cluster.AssertEnds();
        Assert.Equal(answers[0].Attempt.Attempt + 1, answers[1].Attempt.Attempt);

        // The first attempt seems to have stopped, and its answer arrives during the second.
        AttemptEnded Delay(AttemptEnded ended)
        {
            answers.Add(ended);
            if (answers.Count == 1) return ended with { Outcome = ended.Outcome with { Kind = AttemptOutcomeKind.Stopped, Output = default } };
            return answers.Count == 2 ? answers[0] : ended;
        }
    }

    [Fact]
    public void The_rival_that_has_begun_keeps_the_key_against_a_lower_id()
    {
        var cluster = new MethodCluster(3);
        var rivals = Enumerable.Range(0, 2)
            .Select(static order => MethodDocuments.Submission("key", $"{order}", [Statement.Charge], MethodDocuments.OfRun()))
            .OrderBy(static submit => submit.Id).ToList();
        cluster.Split([0], [1, 2]);
        cluster.ServeFrom(0);
        var lower = cluster.Submit(rivals[0]).Run;
        cluster.Await(() => lower.IsAcknowledged);

        cluster.ServeFrom(1, 2);
        var higher = cluster.Submit(rivals[1]).Run;
        cluster.Await(() => higher.HasEnded);

        cluster.AssertPromises();
        Assert.Equal((WorkflowState.Cancelled, higher.Id), (lower.View!.State, lower.View.SupersededBy));
        Assert.IsType<Operated>(cluster.Ask(new ForceCancelCommand(lower.Submit.Namespace, lower.Id), 1));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_delayed_rival_with_a_lower_id_does_not_hold_up_a_ready_one()
    {
        var cluster = new MethodCluster(2);
        var submit = MethodDocuments.Submission("key", "ready", [Statement.Charge], MethodDocuments.OfRun());
        var rival = Enumerable.Range(0, 1_000)
            .Select(static order => MethodDocuments.Submission("key", $"{order}", [Statement.Charge], MethodDocuments.OfRun(3_600_000)))
            .First(other => other.Id.CompareTo(submit.Id) < 0);
        cluster.Split([0], [1]);
        cluster.ServeFrom(0);
        var delayed = cluster.Submit(rival).Run;
        cluster.Await(() => delayed.IsAcknowledged);

        cluster.ServeFrom(1);
        var ready = cluster.Submit(submit).Run;
        cluster.Await(() => ready.IsAcknowledged);

        cluster.AssertPromises();
        Assert.Equal((WorkflowState.Cancelled, WorkflowState.Succeeded), (delayed.View!.State, ready.View!.State));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Charges_that_a_run_leaves_open_are_stopped_and_accounted_for(bool fails)
    {
        var cluster = new MethodCluster(1);

        cluster.Submit([.. Enumerable.Repeat(Statement.Abandon, 12), Statement.Repeat, fails ? Statement.Reject : Statement.Retract]);

        cluster.AssertEnds(fails ? WorkflowState.Failed : WorkflowState.Succeeded);
        Assert.True(cluster.Ledger.Executions.Exists(static one => one.Attempt.Result!.Kind == AttemptOutcomeKind.Stopped), "none was stopped");
    }

    // The run is on three owners, has published a status, and awaits an approval before these statements.
    private static (MethodCluster Cluster, MethodClient Order, int[] Owners) Begin(params Statement[] statements)
    {
        var cluster = new MethodCluster(3);
        var order = cluster.Submit([Statement.Retract, Statement.AwaitApproval, .. statements]);
        cluster.AwaitApprovals([order]);
        return (cluster, order, cluster.OwnersOf(order));
    }
}
