using System.Text;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Execution;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Sagas;

/// <summary>The handler of a charge goes on after it was told to stop.</summary>
public sealed class LateEffectTests
{
    [Theory]
    [InlineData("", true)]
    [InlineData("timeout_ms: 2000,", false)]
    public void A_charge_that_succeeds_late_is_unknown_until_it_is_refunded(string timeout, bool cancels)
    {
        var order = new Order("run", timeout, cancels);
        var before = order.Settle(60_000);
        order.Node.End(order.Charge);
        var after = order.Settle(1_000);
        Assert.Equal(cancels ? TaskState.Cancelled : TaskState.Failed, order.Show().Tasks[0].State);
        Assert.True(order.Show().State.IsTerminal());
        Assert.Single(order.UndoKeys.Distinct());
        Assert.Equal("refund(null) Unknown refund(1) Undone", $"{before} {after}");
    }

    [Fact]
    public void A_late_success_is_refunded_also_by_an_undo_that_needs_one()
    {
        var order = new Order("skip");
        Assert.Equal("Unknown", order.Settle(60_000));

        order.Node.End(order.Charge);

        Assert.Equal("refund(1) Undone", order.Settle(1_000));
    }

    [Fact]
    public void A_late_failure_may_have_charged_too()
    {
        var order = new Order("run");
        Assert.Equal("refund(null) Unknown", order.Settle(60_000));

        order.Node.End(order.Charge, hasFailed: true);

        Assert.Equal("refund(null) Undone", order.Settle(1_000));
    }

    [Fact]
    public void A_late_failure_keeps_a_waiver()
    {
        var order = new Order("run");
        order.Settle(60_000);
        order.Node.Ask(new WaiveCommand("default", order.Show().Id, "charge"));

        order.Node.End(order.Charge, hasFailed: true);

        Assert.Equal("Waived", order.Settle(1_000));
    }

    [Fact]
    public void A_late_failure_repeats_no_undo_that_runs_at_most_once()
    {
        var order = new Order("run, at_most_once: true");
        Assert.Equal("refund(null) Unknown", order.Settle(60_000));

        order.Node.End(order.Charge, hasFailed: true);

        Assert.Equal("Unknown", order.Settle(1_000));
    }

    [Fact]
    public void A_handler_that_stops_in_time_gets_one_undo()
    {
        var order = new Order("run");
        order.Node.Pass(1_000);

        order.Node.End(order.Charge, hasFailed: true);

        Assert.Equal("refund(null) Undone", order.Settle(60_000));
    }

    [Fact]
    public void A_late_success_under_a_concurrency_key_is_refunded_with_its_output()
    {
        var order = new Order("skip", "concurrency: bank,");
        order.Node.Pass(60_000);

        order.Node.End(order.Charge);

        Assert.Equal("refund(1) Undone", order.Settle(1_000));
    }

    [Fact]
    public void A_late_success_is_heard_over_a_new_connection()
    {
        var order = new Order("run");
        order.Settle(60_000);

        var connection = order.Node.Connect(slots: 2, token: order.Charge.Token);
        order.Node.End(order.Charge with { Connection = connection });

        Assert.Equal("refund(1) Undone", order.Settle(2_000));
    }

    [Fact]
    public void A_charge_whose_worker_is_lost_stays_unknown_until_it_is_waived()
    {
        var order = new Order("run");
        order.Node.Say(order.Charge.Connection, new WorkerGone());
        order.Node.SameId = "other";
        order.Node.Connect();
        Assert.Equal("refund(null) Unknown", order.Settle(60_000));

        order.Node.Ask(new WaiveCommand("default", order.Show().Id, "charge"));

        Assert.Equal("Waived", order.Settle(1_000));
    }

    [Theory]
    [InlineData("succeeds", "refund(1) Undone")]
    [InlineData("returns early", "refund(7) Undone")]
    [InlineData("fails", "refund(5) Unknown")]
    [InlineData("hangs", "refund(5) Unknown")]
    public void A_partial_result_does_not_settle_the_work_of_the_next_attempt(string next, string expected)
    {
        var order = new Order("skip", "retry: {max_attempts: 2},", cancels: false, then: ", {id: wait, wait_for: {delay: 1d}}");
        order.Node.Say(order.Charge.Connection, Partial(order.Charge, "5"));
        order.Node.Pass(10_000);
        var second = order.Node.Assigned.Dequeue();

        if (next is "succeeds" or "fails") order.Node.End(second, hasFailed: next == "fails");
        order.Node.Ask(new CancelCommand("default", second.Dispatch.Attempt.Workflow));
        if (next == "returns early") order.Node.Say(second.Connection, Partial(second, "7"));

        Assert.Equal(expected, order.Settle(60_000));

        static ResultInput Partial(AssignToWorker attempt, string output) =>
            new(attempt.Token, AttemptOutcomeKind.Succeeded, Encoding.UTF8.GetBytes(output), TaskFailure.None) { IsUnfinished = true };
    }

    [Fact]
    public void A_handler_is_heard_for_ten_minutes()
    {
        var order = new Order("run");
        order.Settle(610_000);

        order.Node.End(order.Charge);

        Assert.Equal("Unknown", order.Settle(1_000));
    }

    [Theory]
    [InlineData("TIMEOUT", EffectStanding.Unknown)]
    [InlineData("HTTP_UNREACHABLE", EffectStanding.Unknown)]
    [InlineData("HTTP_STATUS", EffectStanding.Undone, "http:post: the answer was 402 Payment Required.")]
    [InlineData("HTTP_STATUS", EffectStanding.Unknown, "http:post: the answer was 504 Gateway Timeout.")]
    internal void A_request_without_an_answer_may_charge_after_its_undo(string code, EffectStanding standing, string message = "no")
    {
        var cluster = new KernelCluster(1, meta: static (_, usual) => usual with { Capabilities = ToolCatalog.HttpCapability })
        {
            Tool = (_, arguments) => arguments.ContainsKey("url") ? ToolOutcome.Failed(code, message) : null,
        };
        var submit = KernelCluster.Submission(Loose.Json("""
            {tasks: [{id: charge, tool: `http:post`, arguments: {url: `https://bank.invalid/`}, compensate: {echo(refund), if_unknown: run}}]}
            """));
        cluster.RunFor(1_000);

        cluster.Ask(1, submit);

        var view = Assert.IsType<Shown>(cluster.Ask(1, new GetCommand("default", submit.Id, TimeSpan.FromSeconds(5)))).View;
        Assert.Equal((2, standing), (cluster.Started, Assert.Single(view.Facts!.Rollback!.Effects).Standing));
    }

    [Fact]
    public void A_late_end_is_read_as_one()
    {
        var outcome = new AttemptOutcome(AttemptOutcomeKind.Succeeded, "1"u8.ToArray(), TaskFailure.None, 1, 2);
        var end = new AttemptEnded(new AttemptId(new WorkflowId(1, 2), 0, 0, 1, 3), outcome) { IsFromWorker = true, IsLate = true };

        Assert.True(PeerCodec.TryDecode(PeerCodec.Encode(end), out var read));

        Assert.True(Assert.IsType<AttemptEnded>(read).IsLate);
    }

    private sealed class Order
    {
        public Order(string ifUnknown, string fields = "", bool cancels = true, string then = "")
        {
            Node.Connect(slots: 2);
            Node.Ask(KernelCluster.Submission(Loose.Json($$"""
                {tasks: [{id: charge, tool: `a:b`, {{fields}}
                  compensate: {tool: `a:b`, arguments: {paid: $OUTPUT[charge]}, if_unknown: {{ifUnknown}} } }{{then}}]}
                """)));
            Node.Pass(1_000);
            Charge = Node.Assigned.Dequeue();
            if (cancels) Node.Ask(new CancelCommand("default", Charge.Dispatch.Attempt.Workflow));
        }

        public WorkerKernel Node { get; } = new() { SameId = "w" };

        public AssignToWorker Charge { get; }

        public List<ulong> UndoKeys { get; } = [];

        public WorkflowView Show() =>
            Assert.IsType<Shown>(Node.Ask(new GetCommand("default", Charge.Dispatch.Attempt.Workflow, default))).View;

        /// <summary>Lets all undos succeed for so long. Tells what they were given, and where the effect stands afterwards.</summary>
        public string Settle(int ms)
        {
            var story = "";
            for (var passed = 0; passed < ms; passed += 500)
            {
                Node.Pass(500);
                while (Node.Assigned.TryDequeue(out var undo))
                {
                    story += $"refund({Encoding.UTF8.GetString(undo.Dispatch.Arguments.Span)["{\"paid\":".Length..^1]}) ";
                    UndoKeys.Add(undo.Dispatch.IdempotencyKey);
                    Node.End(undo);
                }
            }

            return story + Assert.Single(Show().Facts!.Rollback!.Effects).Standing;
        }
    }
}
