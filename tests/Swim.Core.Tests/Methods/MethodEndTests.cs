using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Xunit;
using static Swim.Core.Tests.Methods.HandRun;

namespace Swim.Core.Tests.Methods;

public sealed class MethodEndTests
{
    [Theory]
    [InlineData("CANCELLED", WorkflowState.Cancelled)]
    [InlineData("TIMEOUT", WorkflowState.Failed)]
    internal void A_stopped_method_cleans_up_before_its_undos_run(string code, WorkflowState end)
    {
        var run = new HandRun(3, """{"timeout":"5s","tasks":[{"id":"main","tool":"a:method","replay":true}]}""");
        run.Decide(Call(1, hasUndo: true));
        run.Succeed(run.Take("step"), "7");
        run.Decide(Wait(2, "never"));

        if (code == "CANCELLED") Assert.IsType<CancelAccepted>(run.Cluster.Ask(2, new CancelCommand("default", run.Id)));

        Assert.Equal($"Cancelled 0 {code}", run.Decide(new DecisionCommand(CommandKind.Cancel, 2), Call(3)));
        Assert.Null(run.TryTake("undo"));
        run.Succeed(run.Take("step"), "null");
        Assert.Equal("Succeeded 3 null", run.Decide(new DecisionCommand(CommandKind.Cancelled)));
        var undo = run.Take("undo");
        Assert.Equal("""{"of":7}""", Encoding.UTF8.GetString(undo.Assignment.Dispatch.Arguments.Span));
        run.Succeed(undo, "null");
        Assert.Equal(end, run.View.State);
    }

    [Theory]
    [InlineData("""{"id":"main","tool":"nobody:method","replay":true}""")]
    [InlineData("""{"id":"delay","wait_for":{"delay":"1h"}},{"id":"main","tool":"a:method","replay":true,"depends_on":["delay"]}""")]
    public void A_run_that_has_not_begun_is_cancelled_without_its_method(string tasks)
    {
        var run = new HandRun(3, $$"""{"tasks":[{{tasks}}]}""");

        Assert.IsType<CancelAccepted>(run.Cluster.Ask(1, new CancelCommand("default", run.Id)));

        Assert.Null(run.TryTake("method", 1_000));
        Assert.Equal(WorkflowState.Cancelled, run.View.State);
    }

    [Fact]
    public void A_cancel_does_not_start_the_step_that_a_pause_has_held_back()
    {
        var run = new HandRun();
        var first = run.Take("method");
        run.Cluster.Ask(1, new PauseCommand("default", run.Id, IsPaused: true));
        run.Decide(first, Call(1));

        run.Cluster.Ask(1, new CancelCommand("default", run.Id));
        run.Decide(new DecisionCommand(CommandKind.Cancelled));

        Assert.Null(run.TryTake("step"));
        Assert.Equal(WorkflowState.Cancelled, run.View.State);
    }

    [Fact]
    public void A_cancel_overtakes_the_input_on_which_a_run_is_blocked()
    {
        var run = new HandRun();
        run.Decide(Call(1));
        run.Succeed(run.Take("step"), "7");
        for (var attempt = 0; attempt < 5; attempt++) run.Fail(run.Take("method"), "BUG");

        run.Cluster.Ask(1, new CancelCommand("default", run.Id));

        Assert.Equal("Cancelled 0 CANCELLED", run.Decide(new DecisionCommand(CommandKind.Cancelled)));
        Assert.Equal(WorkflowState.Cancelled, run.View.State);
    }

    [Fact]
    public void Force_ends_a_run_that_is_blocked_on_its_way_out_and_drops_the_late_answer()
    {
        var run = new HandRun(3);
        run.Decide(Call(1, hasUndo: true));
        run.Succeed(run.Take("step"), "7");
        run.Cluster.Ask(1, new CancelCommand("default", run.Id));
        run.Fail(run.Take("method"), "BUG");
        var late = run.Take("method");

        Assert.IsType<Operated>(run.Cluster.Ask(2, new ForceCancelCommand("default", run.Id)));
        run.Decide(late, Call(2));
        run.Succeed(run.Take("undo"), "null");

        Assert.Null(run.TryTake("step"));
        Assert.Equal(WorkflowState.Cancelled, run.View.State);
    }

    [Fact]
    public void A_run_ends_after_its_open_steps_and_lists_the_effect_that_came_too_late()
    {
        var run = new HandRun();
        run.Decide(Call(1, hasUndo: true), Wait(2, deadlineMs: run.Cluster.NowMs + 1_000));
        var charge = run.Take("step");

        run.Decide(Return());
        Assert.Equal(WorkflowState.Running, run.View.State);
        run.Succeed(charge, "7");

        Assert.Equal(WorkflowState.Succeeded, run.View.State);
        Assert.Equal(1, Assert.Single(run.Status.StrayEffects).Step);
    }

    [Fact]
    public void A_successful_run_with_a_stray_effect_expires_only_after_that_is_waived()
    {
        var brief = new ForgettingOptions
        {
            Retention = TimeSpan.FromSeconds(10),
            Grace = TimeSpan.FromSeconds(2),
            HintTtl = TimeSpan.FromSeconds(1),
        };
        var run = new HandRun(forgetting: brief, raisesLevel: true);
        run.Decide(Call(1, hasUndo: true), Wait(2, deadlineMs: run.Cluster.NowMs + 1_000));
        var charge = run.Take("step");
        run.Decide(Return());
        run.Succeed(charge, "7");

        run.Cluster.RunFor(40_000);
        Assert.Single(run.Status.StrayEffects);
        Assert.IsType<Operated>(run.Cluster.Ask(1, new WaiveCommand("default", run.Id, "")));
        run.Cluster.RunFor(20_000);

        Assert.IsType<Refused>(run.Cluster.Ask(1, new GetCommand("default", run.Id, TimeSpan.Zero)));
    }

    [Fact]
    public void A_failed_run_is_deleted_with_its_steps()
    {
        var run = new HandRun();
        run.Decide(Call(1));
        var step = run.Take("step");
        run.Fail(step, "DECLINED");
        run.Decide(new DecisionCommand(CommandKind.Fail, 1) { Code = "DECLINED" });

        Assert.Equal(WorkflowState.Failed, run.View.State);
        Assert.IsType<Operated>(run.Cluster.Ask(1, new DeleteCommand("default", run.Id)));
        Assert.Null(run.Cluster.Replicas[new NodeId(1)].Find(step.Assignment.Dispatch.Attempt.Workflow));
    }
}
