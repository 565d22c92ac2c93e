using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Xunit;
using static Swim.Core.Tests.Methods.HandRun;

namespace Swim.Core.Tests.Methods;

public sealed class DecisionTests
{
    [Theory]
    [InlineData(1, 3)]
    [InlineData(2, 3)]
    [InlineData(3, 3)]
    [InlineData(3, 1)]
    [InlineData(7, 7)]
    public void A_method_is_told_the_ends_of_its_steps_and_returns(int nodes, int replicas)
    {
        var run = new HandRun(nodes, replicas: replicas);

        Assert.Equal("Started 0 {}", run.Decide(Call(1, hasUndo: true)));
        run.Succeed(run.Take("step"), "7");
        Assert.Equal("Succeeded 1 7", run.Decide(Call(2)));
        run.Fail(run.Take("step"), "DECLINED");
        Assert.Equal("Failed 2 DECLINED", run.Decide(Return("8")));

        Assert.Null(run.TryTake("undo", 1_000));
        Assert.Equal((WorkflowState.Succeeded, "8"), (run.View.State, Encoding.UTF8.GetString(run.View.Output.Span)));
    }

    [Fact]
    public void A_key_comes_from_the_call_and_not_from_its_position()
    {
        var keys = KeysOf("1", "2", "1");

        Assert.Equal(3, keys.Distinct().Count());
        Assert.Equal([keys[1], keys[0], keys[2]], KeysOf("2", "1", "1"));
        Assert.Equal(keys[0], KeysOf("""1,"swim-extra":[{"at":5}]""")[0]);
        Assert.NotEqual(keys[0], KeysOf("""1,"swim-extra":[],"to":2""")[0]);

        static List<ulong> KeysOf(params string[] amounts)
        {
            var run = new HandRun();
            var keys = new List<ulong>();
            foreach (var amount in amounts)
            {
                run.Decide(Call(keys.Count + 1, $$"""{"amount":{{amount}}}"""));
                var step = run.Take("step");
                keys.Add(step.Assignment.Dispatch.IdempotencyKey);
                run.Succeed(step, "null");
            }

            return keys;
        }
    }

    [Fact]
    public void Nothing_of_a_decision_shows_before_a_quorum_has_it()
    {
        var run = new HandRun(3);
        var first = run.Take("method");
        run.Cluster.Loses = static send => send.Message is TermVotes;

        run.Decide(first, new DecisionCommand(CommandKind.Status) { Json = "1"u8.ToArray() }, Call(1));

        Assert.Null(run.TryTake("step"));
        Assert.Equal((0, 0), (run.Status.StepCount, run.Status.Json.Length));
        Assert.Equal(RefusalReason.Unavailable, Assert.IsType<Refused>(run.Signal("go", "1")).Reason);
        run.Cluster.Loses = static _ => false;
        Assert.NotNull(run.TryTake("step"));
        Assert.Equal((1, 1), (run.Status.StepCount, run.Status.Json.Length));
    }

    [Fact]
    public void A_step_that_runs_at_most_once_outlasts_a_gap_in_the_quorum()
    {
        var run = new HandRun(2);
        var first = run.Take("method");
        var votes = 0;
        run.Cluster.Loses = send => send.Message is TermVotes && ++votes > 1;

        run.Decide(first, Call(1) with { Document = 3 });

        Assert.Null(run.TryTake("step", 90_000));
        Assert.Equal(1, run.Status.StepCount);
        run.Cluster.Loses = static _ => false;
        Assert.NotNull(run.TryTake("step"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_step_that_runs_at_most_once_outlasts_the_end_of_a_term(bool hasOtherLed)
    {
        var run = new HandRun(5);
        var first = run.Take("method");
        var owners = run.Cluster.Replicas.Values.First().Placement!.ActingOwners(Buckets.BucketOf(run.Id.Place));
        var votes = 0;
        run.Cluster.Loses = send => send.Message is TermVotes && send.To == owners[0] && ++votes > 1;
        run.Decide(first, Call(1) with { Document = 3 });
        Assert.Null(run.TryTake("step", 500));

        if (hasOtherLed) run.Cluster.Cut((int)owners[0].Value);
        else run.Cluster.SetLeaving(Enumerable.Range(1, 5).First(node => !owners.Contains(new NodeId((ulong)node))), true);
        if (hasOtherLed) run.Cluster.Ask((int)owners[1].Value, new SignalCommand("default", run.Id, "wake", "1", "1"u8.ToArray()));
        run.Cluster.RunFor(3_000);
        run.Cluster.Heal();
        run.Cluster.Loses = static _ => false;

        Assert.NotNull(run.TryTake("step"));
        Assert.Null(run.TryTake("step"));
    }

    [Fact]
    public void Events_are_received_once_and_oldest_first_and_the_rest_is_listed()
    {
        var run = new HandRun(3);
        foreach (var json in (string[])["3", "1", "3", "2"]) Assert.IsType<Submitted>(run.Signal("item", json));

        run.Decide(Wait(1, "item"));

        Assert.Equal("Event 1 3", run.Decide(Wait(2, "item")));
        Assert.Equal("Event 2 1", run.Decide(Return()));
        Assert.Equal([("item", "id-2")], run.Status.UnreceivedEvents);
    }

    [Fact]
    public void Inputs_that_have_piled_up_come_in_the_order_of_their_times()
    {
        var run = new HandRun();
        var nowMs = run.Cluster.NowMs;
        run.Decide(Wait(1, "early", nowMs + 3_000), Wait(2, "late", nowMs + 4_000), Wait(3, deadlineMs: nowMs + 1_000));
        run.Cluster.Ask(1, new PauseCommand("default", run.Id, IsPaused: true));
        run.Cluster.RunFor(2_000);
        run.Signal("early", "1");
        run.Cluster.RunFor(5_000);
        run.Signal("late", "2");

        run.Cluster.Ask(1, new PauseCommand("default", run.Id, IsPaused: false));

        Assert.Equal("Due 3", run.Decide());
        Assert.Equal("Event 1 1", run.Decide());
        Assert.Equal("Due 2", run.Decide());
    }

    [Fact]
    public void A_journal_is_read_in_pages_and_from_the_start_after_an_unknown_decision()
    {
        var run = new HandRun();
        for (var step = 1; step <= 4; step++)
        {
            run.Decide(Call(step));
            run.Succeed(run.Take("step"), $"\"{new string('a', 600_000)}\"");
        }

        var until = run.Take("method").Request.After;
        var first = Read(after: 12_345);
        var second = Read(first.Decisions[^1].Id);

        Assert.Equal((3, true, true), (first.Decisions.Count, first.FromStart, first.HasMore));
        Assert.Equal((until, false, false), (Assert.Single(second.Decisions).Id, second.FromStart, second.HasMore));

        JournalPage Read(ulong after) => Assert.IsType<JournalPage>(run.Cluster.Ask(1, new ReadJournalCommand("default", run.Id, after, until)));
    }

    [Fact]
    public void A_run_that_only_waits_writes_nothing_after_a_restart()
    {
        var run = new HandRun();
        run.Decide(Wait(1, deadlineMs: run.Cluster.NowMs + 20_000));
        var before = CountCells();

        run.Cluster.Kill(1);
        run.Cluster.RunFor(1_000);
        run.Cluster.Reboot(1);
        run.Connect(1);

        Assert.Null(run.TryTake("method", 15_000));
        Assert.Equal(before, CountCells());
        Assert.Equal("Due 1", run.Decide(Return()));

        int CountCells() => run.Cluster.Replicas[new NodeId(1)].Find(run.Id)!.All.Count();
    }
}
