using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Xunit;
using static Swim.Core.Tests.Methods.HandRun;

namespace Swim.Core.Tests.Methods;

/// <summary>Calls that succeed after the method has stopped waiting for them.</summary>
public sealed class AbandonedCallTests
{
    [Theory, InlineData(1), InlineData(3)]
    public void Only_the_loser_of_a_race_is_compensated_and_the_run_waits_for_that(int nodes)
    {
        var run = Race(nodes, out var loser);
        run.Decide(Return());
        run.Succeed(loser, "7");

        var undo = TakeUndo(run, of: 7);
        Assert.Equal(WorkflowState.Running, run.View.State);
        run.Succeed(undo, "null");

        Assert.Null(run.TryTake("undo"));
        Assert.Equal(WorkflowState.Succeeded, run.View.State);
        Assert.Empty(run.Status.StrayEffects);
    }

    [Fact]
    public void A_success_after_the_end_of_the_run_is_compensated()
    {
        var run = Race(1, out var loser);
        run.Decide(Return());
        run.Cluster.RunFor(30_000);
        Assert.Equal(WorkflowState.Succeeded, run.View.State);

        run.Succeed(loser, "7");
        run.Succeed(TakeUndo(run, of: 7), "null");

        Assert.Null(run.TryTake("undo"));
        Assert.Equal(WorkflowState.Succeeded, run.View.State);
    }

    [Fact]
    public void A_loser_is_compensated_once_if_the_run_is_rolled_back_later()
    {
        var run = Race(1, out var loser);
        run.Decide(new DecisionCommand(CommandKind.Cancel, 3), Wait(4, "go"));
        run.Succeed(loser, "7");
        run.Signal("go", "1");
        run.Decide(Return());
        run.Succeed(TakeUndo(run, of: 7), "null");

        Assert.IsType<Operated>(run.Cluster.Ask(1, new RollbackCommand("default", run.Id)));
        run.Succeed(TakeUndo(run, of: 5), "null");

        Assert.Null(run.TryTake("undo"));
    }

    [Fact]
    public void A_loser_in_a_successful_request_is_compensated_while_the_run_continues()
    {
        var run = new HandRun(raisesLevel: true) { Isolates = true };
        run.Decide(Wait(1, "ask"));
        run.Signal("ask", "1");
        var call = Call(2, hasUndo: true) with { RequestStep = 1, RollsBackWithRequest = true };
        run.Decide(call, Wait(3, deadlineMs: run.Cluster.NowMs + 1_000));
        var loser = run.Take("step");
        var reply = new DecisionCommand(CommandKind.Reply, 1) { Json = "null"u8.ToArray() };
        run.Decide(new DecisionCommand(CommandKind.Cancel, 2), Wait(4, "ask"), reply);

        run.Succeed(loser, "7");
        run.Succeed(TakeUndo(run, of: 7), "null");

        Assert.Null(run.TryTake("undo"));
        Assert.Equal(WorkflowState.Running, run.View.State);
    }

    [Fact]
    public void A_loser_that_outlasts_its_request_and_its_failed_run_is_reported_until_it_is_waived()
    {
        var run = new HandRun(raisesLevel: true) { Isolates = true };
        run.Decide(Wait(1, "ask"));
        run.Signal("ask", "1");
        var reply = new DecisionCommand(CommandKind.Reply, 1) { Json = "null"u8.ToArray() };
        run.Decide(Call(2, hasUndo: true) with { RequestStep = 1, RollsBackWithRequest = true }, Wait(3, "go"), reply);
        var loser = run.Take("step");
        run.Signal("go", "2");
        run.Decide(new DecisionCommand(CommandKind.Fail) { Code = "CLOSED" });

        run.Succeed(loser, "7");

        Assert.Null(run.TryTake("undo"));
        Assert.Equal(WorkflowState.Failed, run.View.State);
        Assert.Equal(RollbackView.StrayCode, Assert.Single(run.View.Facts?.Rollback?.Effects ?? []).Code);
        Assert.IsType<Operated>(run.Cluster.Ask(1, new WaiveCommand("default", run.Id, "")));
        Assert.Empty(run.Status.StrayEffects);
    }

    [Theory, InlineData("TIMEOUT", true), InlineData("", true), InlineData("DECLINED", false)]
    public void A_successful_run_is_kept_for_a_step_that_never_answered_until_that_is_waived(string code, bool isUnknown)
    {
        var brief = new ForgettingOptions
        {
            Retention = TimeSpan.FromSeconds(10),
            Grace = TimeSpan.FromSeconds(2),
            HintTtl = TimeSpan.FromSeconds(1),
        };
        var run = new HandRun(forgetting: brief, raisesLevel: true) { Isolates = true };
        run.Decide(Call(1, hasUndo: true), Wait(2, deadlineMs: run.Cluster.NowMs + 1_000));
        var charge = run.Take("step");
        if (code.Length > 0) run.Fail(charge, code);
        run.Decide(Return());
        run.Cluster.RunFor(70_000);

        if (isUnknown)
        {
            Assert.Equal(WorkflowState.Succeeded, run.View.State);
            Assert.Equal(EffectStanding.Unknown, Assert.Single(run.View.Facts!.Rollback!.Effects).Standing);
            Assert.IsType<Operated>(run.Cluster.Ask(1, new WaiveCommand("default", run.Id, "")));
            run.Cluster.RunFor(20_000);
        }

        Assert.IsType<Refused>(run.Cluster.Ask(1, new GetCommand("default", run.Id, TimeSpan.Zero)));
    }

    // Starts two calls with compensations, and lets the first succeed with 5.
    private static HandRun Race(int nodes, out Given loser)
    {
        var run = new HandRun(nodes, raisesLevel: true) { Isolates = true };
        run.Decide(Call(1, hasUndo: true), Wait(2, "go"));
        var winner = run.Take("step");
        run.Signal("go", "0");
        run.Decide(Call(3, hasUndo: true));
        loser = run.Take("step");
        run.Succeed(winner, "5");
        return run;
    }

    private static Given TakeUndo(HandRun run, int of)
    {
        var undo = run.Take("undo");
        Assert.Equal($$"""{"of":{{of}}}""", Encoding.UTF8.GetString(undo.Assignment.Dispatch.Arguments.Span));
        return undo;
    }
}
