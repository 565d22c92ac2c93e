using Swim.Core.Contract;
using Swim.Core.Workflows;
using Xunit;
using static Swim.Core.Tests.Methods.HandRun;

namespace Swim.Core.Tests.Methods;

public sealed class SignalTests
{
    [Theory, InlineData(1), InlineData(3)]
    public void A_signal_that_arrives_during_the_last_decision_of_a_drain_is_received(int nodes)
    {
        var run = new HandRun(nodes);
        var start = run.Take("method");
        run.Decide(start, Poll(1, "a", start), Poll(2, "b", start));
        var last = run.Take("method");

        Assert.IsType<Submitted>(run.Signal("b", "1"));

        Assert.Equal("Due 1, Due 2", run.Decide(last, Return()));
        Assert.Equal("Event 2 1", run.Decide());
        Assert.Equal("Due 1", run.Decide(Return()));
        Assert.Equal("WORKFLOW_ENDED", CodeOf(run.Signal("b", "2")));
        Assert.Equal(0, run.Status.UnreceivedEventCount);
    }

    [Fact]
    public void A_repeated_signal_is_acknowledged_after_the_end_only_if_it_was_received()
    {
        var run = new HandRun();
        run.Decide(Wait(1, "a"));
        run.Signal("a", "1");
        run.Signal("a", "2");
        run.Decide(Return());

        Assert.True(Assert.IsType<Submitted>(run.Signal("a", "1")).Existing);
        Assert.Equal("WORKFLOW_ENDED", CodeOf(run.Signal("a", "2")));
        Assert.Equal([("a", "id-2")], run.Status.UnreceivedEvents);
    }

    [Fact]
    public void A_signal_that_is_repeated_to_a_successor_is_acknowledged_at_the_level_that_was_reached()
    {
        var run = new HandRun(nodes: 2);
        var cluster = run.Cluster;
        run.Decide(Wait(1, "a"));
        cluster.Stop(2);
        cluster.RunFor(5_000);
        var signal = new SignalCommand("default", run.Id, "a", "first", "1"u8.ToArray()) { HasCustomId = true };
        Assert.Equal(AckLevel.Local, Assert.IsType<Submitted>(cluster.Ask(1, signal)).Acked);
        run.Decide(Continue(), Return());
        var successor = run.Take("method").Assignment.Dispatch.Attempt.Workflow;

        var repeated = Assert.IsType<Submitted>(cluster.Ask(1, signal with { Id = successor }));

        Assert.Equal((successor, AckLevel.Local, true), (repeated.Id, repeated.Acked, repeated.Existing));
    }

    [Fact]
    public void A_planner_that_was_cut_off_cannot_put_a_signal_ahead_of_an_acknowledged_one()
    {
        var run = new HandRun(nodes: 3);
        var start = run.Take("method");
        run.Decide(start, Wait(1, "other"));
        var (deposed, survivor) = (start.Node, (start.Node % 3) + 1);

        // The planner stamps by its own clock, and hasn't noticed the partition yet.
        run.Cluster.IsLost = (from, to, _) => from.Value == (ulong)deposed || to.Value == (ulong)deposed;
        run.Cluster.Begin(deposed, new SignalCommand("default", run.Id, "a", "id-2", "2"u8.ToArray()));
        run.Cluster.RunFor(100);
        run.Cluster.Cut(deposed);
        run.Cluster.IsLost = static (_, _, _) => false;
        run.Cluster.RunFor(15_000);
        Assert.IsType<Submitted>(run.Signal("a", "1", survivor));
        Assert.IsType<Submitted>(run.Signal("a", "2", survivor));
        run.Cluster.Heal();
        run.Cluster.RunFor(30_000);

        Assert.Equal([("a", "id-1"), ("a", "id-2")], run.Status.UnreceivedEvents);
    }

    [Fact]
    public void A_run_that_is_compensating_rejects_signals()
    {
        var run = new HandRun();
        run.Decide(Call(1, hasUndo: true));
        run.Succeed(run.Take("step"), "1");
        run.Decide(new DecisionCommand(CommandKind.Fail) { Code = "DECLINED" });
        run.Take("undo");

        Assert.Equal("WORKFLOW_ENDED", CodeOf(run.Signal("a", "1")));
        Assert.Empty(run.Status.UnreceivedEvents);
    }

    [Theory, InlineData(1), InlineData(3)]
    public void A_discarded_signal_is_not_received_by_a_decision_in_progress(int nodes)
    {
        var run = new HandRun(nodes);
        run.Decide(Wait(1, "a"));
        run.Signal("a", "1");
        run.Signal("a", "2");
        var outdated = run.Take("method");
        Assert.Equal([("a", "id-1"), ("a", "id-2")], run.Status.UnreceivedEvents);

        Assert.IsType<Operated>(Discard(run, "id-1"));
        run.Decide(outdated, Return());

        Assert.Equal("Event 1 2", run.Decide(Wait(2, "a")));
        Assert.IsType<Operated>(Discard(run, "id-1"));
        Assert.Equal("SIGNAL_RECEIVED", CodeOf(Discard(run, "id-2")));
        Assert.Equal("UNKNOWN_EVENT", CodeOf(Discard(run, "id-3")));
        Assert.Equal([("a", "id-1")], run.Status.DiscardedEvents);
    }

    [Fact]
    public void A_received_signal_cannot_be_discarded_if_something_else_has_blocked_the_run()
    {
        var run = new HandRun();
        run.Decide(Wait(1, "a"));
        run.Signal("a", "1");
        run.Decide(Call(2));
        run.Succeed(run.Take("step"), "7");
        run.Fail(run.Take("method"), "NONDETERMINISTIC");

        Assert.Equal("SIGNAL_RECEIVED", CodeOf(Discard(run, "id-1")));
        Assert.Empty(run.Status.DiscardedEvents);
    }

    [Theory, InlineData("a", null), InlineData("", "SIGNAL_RECEIVED")]
    public void A_received_signal_of_a_failed_run_can_be_discarded_only_if_its_handler_has_failed(string failedHandler, string? code)
    {
        var run = new HandRun();
        run.Decide(Wait(1, "a"));
        run.Signal("a", "1");
        run.Decide(new DecisionCommand(CommandKind.Fail) { Code = "DECLINED", Name = failedHandler });

        Assert.Equal(code, (Discard(run, "id-1") as Refused)?.Code);
    }

    [Fact]
    public void A_discard_does_not_read_the_journal_again()
    {
        var run = new HandRun();
        run.Decide(Call(1));
        run.Signal("a", "1");
        var cells = run.Cluster.Replicas.Values.Single().Held.SelectMany(static bucket => bucket.Workflows).Single(one => one.Id == run.Id);
        var journal = cells.Method!.Journal;

        Assert.IsType<Operated>(Discard(run, "id-1"));

        Assert.Same(journal, cells.Method!.Journal);
        run.Succeed(run.Take("step"), "7");
        Assert.Equal("Succeeded 1 7", run.Decide(Return()));
    }

    [Fact]
    public void A_discard_does_not_start_a_delayed_run_early()
    {
        var run = new HandRun(document: """
            {"tasks":[{"id":"wait","wait_for":{"delay":"20s"}},{"id":"main","tool":"a:method","replay":true,"depends_on":["wait"]}]}
            """);
        run.Signal("a", "1");
        run.Signal("a", "2");

        Assert.IsType<Operated>(Discard(run, "id-1"));

        Assert.Null(run.TryTake("method", 15_000));
        run.Decide(Wait(1, "a"));
        Assert.Equal("Event 1 2", run.Decide(Return()));
    }

    [Theory, InlineData(10_000, "Due 1, Cancelled 0 TIMEOUT"), InlineData(30_000, "Cancelled 0 TIMEOUT")]
    public void A_timer_and_the_timeout_of_the_run_keep_their_order_through_an_outage(int timerMs, string expected)
    {
        var run = new HandRun(document: """{"timeout":"20s","tasks":[{"id":"main","tool":"a:method","replay":true}]}""");
        var start = run.Take("method");
        run.Decide(start, Wait(1, deadlineMs: start.Request.TimeMs + timerMs));

        run.Cluster.Kill(1);
        run.Cluster.RunFor(60_000);
        run.Cluster.Reboot(1);
        run.Connect(1);

        Assert.Equal(expected, run.Decide());
    }

    private static DecisionCommand Poll(int step, string name, Given decision) =>
        Wait(step, name, decision.Request.TimeMs) with { IsPoll = true };

    private static Reply Discard(HandRun run, string id) => run.Cluster.Ask(1, new DiscardSignalCommand("default", run.Id, "a", id));

    private static string CodeOf(Reply reply) => Assert.IsType<Refused>(reply).Code;
}
