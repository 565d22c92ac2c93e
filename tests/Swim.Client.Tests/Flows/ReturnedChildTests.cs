using System.Text.Json;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Client.Tests.Flows;

/// <summary>A handler returns a document. The submitted one has no control flow unless a test says so.</summary>
[Trait("Speed", "Slow")]
public sealed class ReturnedChildTests
{
    private const string Waits = "tasks: [{ id: w, wait_for: { event: go } }]\noutput: $OUTPUT[w]";
    private const string Adds = """
        tasks:
          - { id: a, tool: 'maths:inc', arguments: { value: 1 } }
          - { id: b, tool: 'maths:note', arguments: { value: '$OUTPUT[a].value' } }
        output: $OUTPUT[a].value
        """;

    [Fact]
    [Trait("Speed", "Long")]
    public void Recursion_may_be_100_deep_and_the_failure_beyond_says_so()
    {
        var run = new VirtualRun();
        Assert.Equal(100, run.Run(Maths.Count, new Number(100)).Value);
        Assert.Contains("100 children deep", run.Start(Maths.Count, new Number(101)).Failure().Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(""), InlineData("t"), InlineData("t/b")]
    public void A_failure_in_the_child_is_retried_by_hand_and_nothing_else_runs_again(string task)
    {
        var run = Start(new() { Worker = { Broken = "maths:note" } }, Adds, "retry: { max_attempts: 3 }");
        Assert.Matches("^CHILD_FAILED .* b: BROKEN", $"{run.Failure().Code} {run.Failure().Message}");
        run.Worker.Broken = null;
        Assert.IsNotType<Refused>(run.Nodes.Ask(new RetryCommand("default", run.Id, task)));
        Assert.Equal((2, 4, 3), (run.Result<int>(), run.Worker.Attempts.Count, run.Worker.Effects.Count));
    }

    [Theory, InlineData(false, 3), InlineData(true, 6)]
    public void A_retry_of_a_success_asks_the_handler_again(bool newKey, int effects)
    {
        var run = Start(new(), Adds);
        Assert.Equal(2, run.Result<int>());
        Assert.IsNotType<Refused>(run.Nodes.Ask(new RetryCommand("default", run.Id, "t") { NewKey = newKey }));
        Assert.Equal((2, 6, effects), (run.Result<int>(), run.Worker.Attempts.Count, run.Worker.Effects.Count));
    }

    [Theory, InlineData(0), InlineData(90_000)]
    public void An_event_reaches_the_child_before_it_exists_and_after_the_timeout_of_the_handler(int afterMs)
    {
        var run = Start(new(), Waits);
        run.Nodes.Pass(afterMs);
        Assert.Equal(7, Signal(run).Result<int>());
        Assert.Single(run.Worker.Attempts);
    }

    [Theory, InlineData(0), InlineData(1_000)]
    public void A_cancel_ends_the_child_also_if_the_handler_returns_after_it_and_a_retry_goes_on(int afterMs)
    {
        var run = Start(new(), Waits);
        run.Nodes.Pass(1_000, until: () => run.Worker.Attempts.Count > 0);
        run.Nodes.Pass(afterMs);
        Assert.IsType<CancelAccepted>(run.Nodes.Ask(new CancelCommand("default", run.Id)));
        Assert.Equal(WorkflowState.Cancelled, run.End().State);
        Assert.Equal(WorkflowState.Cancelled, run.Show(run.End().Tasks[0].Child!.Value).State);
        Assert.IsNotType<Refused>(run.Nodes.Ask(new RetryCommand("default", run.Id)));
        Assert.Equal(7, Signal(run).Result<int>());
    }

    [Theory, InlineData("any"), InlineData("majority")]
    [Trait("Speed", "Long")]
    public void The_child_outlives_any_node_and_the_handler_is_not_asked_again(string consistency) => Assert.All([1, 2, 3], node =>
    {
        var run = Start(new(), Waits, "at_most_once: true", $"consistency: {consistency}");
        run.Nodes.Pass(2_000);
        run.Nodes.Kill(node);
        run.Nodes.Pass(70_000);
        Assert.Equal(7, Signal(run).Result<int>());
        Assert.Single(run.Worker.Attempts);
    });

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    [Trait("Speed", "Long")]
    public void Both_sides_of_a_partition_end_with_one_child(int node)
    {
        var run = Start(new(decidesAlone: true) { Ack = AckLevel.All }, Waits);
        run.Nodes.CutOff(node);
        run.Nodes.Pass(60_000);
        var children = run.Nodes.Alive.Select(at => run.Show(run.Id, node: at).Tasks[0].Child!.Value).Distinct().ToList();
        run.Nodes.Heal();
        run.Nodes.Pass(10_000);
        Assert.Equal((2, 1), (run.Worker.Attempts.Count, run.Worker.Effects.Count));
        Assert.Single(children, child => run.Show(child).State == WorkflowState.Running);
        Assert.Equal(7, Signal(run).Result<int>());
    }

    [Fact]
    public void Each_round_of_until_has_its_own_child()
    {
        var run = Start(new(), Adds, "until: '$OUTPUT[t] == 2 && $RUN.round == 99', max_rounds: 3");
        Assert.Equal(("TOO_MANY_ROUNDS", 9), (run.Failure().Code, run.Worker.Effects.Count));
    }

    [Theory]
    [InlineData(Adds, "uses maths:note, for which")]
    [InlineData("tasks: [{ id: a, foreach: [1], tool: 'shell:exec', arguments: { argv: [x] } }]", "uses shell:exec, for which")]
    [InlineData(Waits + "\nfinally: [{ id: a, replicas: 2, tool: 'maths:inc', arguments: { value: '$SECRET[key]' } }]", "$SECRET[key]")]
    [InlineData(Waits + "\nconsistency: majority", "consistency: majority")]
    public void The_child_may_do_no_more_than_the_submission(string child, string why)
    {
        var run = Start(new() { Submitter = new("ada", "submit maths:obey maths:inc") }, child, "retry: { max_attempts: 3 }");
        Assert.Equal(ReturnedWorkflow.Invalid, run.Failure().Code);
        Assert.Contains(why, run.Failure().Message, StringComparison.Ordinal);
        Assert.Single(run.Worker.Attempts);
    }

    [Fact]
    public void The_child_may_use_what_the_submitter_was_granted() =>
        Assert.Equal(2, new VirtualRun { Submitter = new("ada", "submit maths:*") }.Run(Maths.Obey, new Words(Adds)));

    private static VirtualRun Start(VirtualRun run, string child, string fields = "", string head = "") => run.Start(
        $"{head}\ntasks: [{{ id: t, tool: 'maths:obey', arguments: {{ text: $INPUT }}, {fields} }}]\noutput: $OUTPUT[t]",
        JsonSerializer.Serialize(child));

    private static VirtualRun Signal(VirtualRun run)
    {
        Assert.IsNotType<Refused>(run.Nodes.Ask(new SignalCommand("default", run.Id, "go", "1", "7"u8.ToArray())));
        return run;
    }
}
