using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Xunit;
using static Swim.Core.Tests.Methods.HandRun;

namespace Swim.Core.Tests.Methods;

public sealed class MethodViewTests
{
    private const int TwoLooksMs = 12_000;

    [Fact]
    public void The_open_steps_decide_the_activity_and_the_concerns()
    {
        var run = new HandRun();
        var dueMs = run.Cluster.NowMs + 5_000;
        run.Decide(Call(1), Wait(2, "approval"), Wait(3, deadlineMs: dueMs));
        Assert.Equal(RunActivity.Running, Summary(run).Brief!.Activity);
        Assert.Equal(["main", "step-1", "step-2", "step-3"], Explain(run).Tasks.Select(static task => task.Task));

        run.Succeed(run.Take("step"), "1");
        run.Decide();
        Assert.Equal(RunActivity.Scheduled, Summary(run).Brief!.Activity);
        Assert.Equal(dueMs, Assert.Single(Explain(run, "step-3").Tasks).UntilUnixMs);

        run.Decide();
        var summary = Summary(run);
        Assert.Equal((RunActivity.Waiting, Concerns.Approval), (summary.Brief!.Activity, summary.Details!.Concerns));
        Assert.Equal([("step-2", "approval")], summary.Details.Waits.Select(static wait => (wait.Task, wait.Name)));
        Assert.Equal("2 of 3 steps ended; waits for the event 'approval'", run.View.Tasks[0].Progress!.Message);
    }

    [Fact]
    public void A_blocked_run_is_reported_once_and_until_its_next_decision()
    {
        var run = new HandRun();
        for (var attempt = 0; attempt < 4; attempt++) run.Fail(run.Take("method"), "REPLAY_MISMATCH");
        Assert.StartsWith("Blocked by REPLAY_MISMATCH: It has failed. Nothing is lost", Explain(run).Tasks[0].Text);
        Assert.Equal(Concerns.Blocked, Summary(run).Details!.Concerns);
        Assert.Equal(new RunFailure("", "a:method", "REPLAY_MISMATCH", "It has failed."), Summary(run).Details!.Block);

        var next = run.Take("method");
        run.Cluster.RunFor(TwoLooksMs);
        Assert.Equal(1, Health(run).Blocked);
        var trouble = Assert.Single(run.Cluster.Notices.OfType<MethodTrouble>());
        Assert.Equal(MethodTroubleKind.Blocked, trouble.Kind);
        Assert.Contains($"{run.Id} of a:method. REPLAY_MISMATCH", trouble.Text);

        run.Decide(next, Wait(1, "go"));
        run.Cluster.RunFor(TwoLooksMs);
        Assert.Equal(default, Health(run));
    }

    [Fact]
    public void The_survivor_of_two_names_the_missing_owner_and_the_remedy()
    {
        var run = new HandRun(2);
        run.Decide(Wait(1, deadlineMs: run.Cluster.NowMs + 1_000));

        run.Cluster.Kill(2);
        run.Cluster.RunFor(TwoLooksMs);

        var told = Explain(run).Tasks[0];
        Assert.Equal((WaitReason.Majority, 1, Concerns.Stuck), (told.Reason, Health(run).WithoutQuorum, Summary(run).Details!.Concerns));
        Assert.All([told.Text, Health(run).Report], static text => Assert.Matches("Bring n2.* back.*swim remove --force", text));
        run.Cluster.Revive(2);
        run.Cluster.RunFor(TwoLooksMs);
        Assert.Equal(default, Health(run));
    }

    [Fact]
    public void A_run_past_half_of_its_steps_is_reported_and_explained_briefly()
    {
        const int Steps = (JournalLimits.StepsMax / 2) + 1;
        var run = new HandRun();
        run.Decide([.. Enumerable.Range(1, Steps).Select(static step => Wait(step))]);
        run.Cluster.RunFor(TwoLooksMs);

        var told = Explain(run);
        Assert.Equal((1, 17, Steps - 16), (Health(run).NearLimit, told.Tasks.Count, told.More));
        Assert.Contains("25001 of 50000 steps", told.Tasks[0].Text);
    }

    [Theory]
    [InlineData("step-2")]
    [InlineData("step-2/undo")]
    [InlineData("main")]
    public void A_failed_undo_is_waived_by_the_path_of_its_step(string path)
    {
        var run = new HandRun();
        run.Decide(Wait(1, "go"), Call(2, hasUndo: true));
        run.Succeed(run.Take("step"), "7");
        run.Decide(new DecisionCommand(CommandKind.Fail) { Code = "NO" });
        run.Fail(run.Take("undo"), "BANK_DOWN");
        Assert.Equal(1, run.View.Facts!.Rollback!.Failed);

        var done = Assert.IsType<Operated>(run.Cluster.Ask(1, new WaiveCommand("default", run.Id, path)));

        Assert.Equal(["step-2"], done.Tasks);
        Assert.Equal(EffectStanding.Waived, Assert.Single(run.View.Facts!.Rollback!.Effects).Standing);
    }

    [Fact]
    public void The_history_has_each_decision_and_step_in_order()
    {
        var run = new HandRun();
        run.Decide(Call(1));
        run.Succeed(run.Take("step"), "7");
        run.Decide(Return());

        var entries = Assert.IsType<HistoryShown>(run.Cluster.Ask(1, new HistoryCommand("default", run.Id, default, 100))).Entries;

        Assert.Equal(
            "Submitted, Decided main, Submitted step-1, Started step-1, Succeeded step-1, Decided main, Succeeded main, Ended",
            string.Join(", ", entries.Select(static entry => $"{entry.Kind} {entry.Task}".Trim())));
        Assert.Equal("on its start: calls a:step as step-1", entries[1].Text);
        Assert.Equal("on step-1 (succeeded): returns", entries[5].Text);
    }

    [Fact]
    public void A_step_that_is_held_until_its_method_responds_to_a_cancellation_says_so()
    {
        var run = new HandRun();
        run.Decide(Call(1) with { Document = 5 });
        var step = run.Take("step");
        run.Cluster.Ask(1, new CancelCommand("default", run.Id));
        var decision = run.Take("method");
        var failure = new TaskFailure("BUSY", "Try again.", Retryable: true);
        run.Cluster.Say(
            1, step.Assignment.Connection, new ResultInput(step.Assignment.Token, AttemptOutcomeKind.Failed, Array.Empty<byte>(), failure));

        Assert.Null(run.TryTake("step", withinMs: 4_000));
        var held = Assert.Single(Explain(run, "step-1").Tasks);
        Assert.Equal(WaitReason.Cancelling, held.Reason);
        Assert.EndsWith("Ready, but its workflow method is being cancelled.", held.Text);

        run.Decide(decision);
        Assert.NotNull(run.TryTake("step"));
    }

    private static MethodHealth Health(HandRun run) => run.Cluster.Replicas[new NodeId(1)].Methods;

    private static Explained Explain(HandRun run, string task = "") =>
        Assert.IsType<Explained>(run.Cluster.Ask(1, new ExplainCommand("default", run.Id, task)));

    private static WorkflowSummary Summary(HandRun run)
    {
        var list = new ListCommand("default", ListPlace.Start, 10, 0, "", "", BucketSet.All()) { WithDetails = true };
        return Assert.Single(Assert.IsType<Listed>(run.Cluster.Ask(1, list)).Workflows);
    }
}
