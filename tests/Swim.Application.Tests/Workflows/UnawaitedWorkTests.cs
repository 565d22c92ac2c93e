using Swim.Application.Tests.Workflows.Runtime;
using Swim.Client.Workflows;
using Swim.Client.Workflows.Replay;
using InputKind = Swim.V1.DecisionInput.Types.Kind;

namespace Swim.Application.Tests.Workflows;

/// <summary>Tests that forgotten work blocks a run, and that the loser of a race doesn't.</summary>
public sealed class UnawaitedWorkTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly ServiceProvider Program =
        PlayedRun.NewProgram(static services => new SwimBuilder(services).AddWorkflows<Plain>());

    [Fact]
    public async Task A_last_call_that_is_not_awaited_blocks_the_run_until_the_code_awaits_it()
    {
        var run = Play(static wf => MailAsync(wf, isAwaited: false));

        Assert.Matches(@"^NOT_AWAITED: .* the call of tools:note at UnawaitedWorkTests.cs:\d+", await run.FinishAsync());

        run.Deploy(static wf => MailAsync(wf, isAwaited: true));
        run.Worker = PlayedRun.NewWorker(program: Program);
        Assert.Equal("", await run.FinishAsync());
        Assert.Contains(run.Journal.SelectMany(static decision => decision.Commands), static command => command.Name == "tools:note");

        static async Task MailAsync(WorkflowContext wf, bool isAwaited)
        {
            var mail = SendAsync(wf);
            if (isAwaited) await mail;
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_earlier_call_that_is_never_awaited_blocks_the_run_if_it_is_open_or_has_failed(bool hasFailed)
    {
        var run = Play(static wf =>
        {
            _ = wf.CallAsync((Tools t) => t.Note("mail"));
            return wf.DelayAsync(Hour);
        });
        await run.DecideAsync();
        if (hasFailed) await run.DecideAsync([new() { Kind = InputKind.Failed, Step = 1, Code = "DOWN" }]);

        Assert.Equal("NOT_AWAITED", (await run.DecideAsync([run.EndOf(2)])).Failure.Code);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_call_that_has_lost_a_race_does_not_block_the_run(bool hasFailed)
    {
        var run = Play(static async wf =>
        {
            await Task.WhenAny(wf.CallAsync((Tools t) => t.Note("mail")), wf.DelayAsync(Hour));
            await wf.DelayAsync(Hour);
        });
        await run.DecideAsync();
        await run.DecideAsync([run.EndOf(2)]);
        if (hasFailed) await run.DecideAsync([new() { Kind = InputKind.Failed, Step = 1, Code = "DOWN" }]);

        Assert.Null((await run.DecideAsync([run.EndOf(3)])).Failure);
    }

    [Fact]
    public async Task A_branch_whose_call_starts_just_before_it_loses_does_not_block_the_run()
    {
        var run = Play(static wf => Task.WhenAny(RemindAsync(wf), wf.DelayAsync(2 * Hour)));
        await run.DecideAsync();

        Assert.Null((await run.DecideAsync([run.EndOf(1), run.EndOf(2)])).Failure);

        static async Task RemindAsync(WorkflowContext wf)
        {
            await wf.DelayAsync(Hour);
            await SendAsync(wf);
        }
    }

    [Fact]
    public async Task A_call_that_is_cancelled_with_its_token_does_not_block_the_run()
    {
        var run = Play(static wf =>
        {
            using var unwanted = new CancellationTokenSource();
            _ = wf.CallAsync((Tools t) => t.Note("mail"), cancel: unwanted.Token);
            unwanted.Cancel();
            return Task.CompletedTask;
        });

        Assert.Equal("", await run.FinishAsync());
    }

    [Theory, InlineData(true, "NOT_AWAITED"), InlineData(false, "Fail")]
    public async Task A_failure_abandons_calls_but_not_cleanup_calls(bool isCleanup, string outcome)
    {
        var run = Play(wf =>
        {
            _ = wf.CallAsync((Tools t) => t.Note("delete"), new() { Cleanup = isCleanup });
            throw new TaskFailedException("NO", "No.");
        });

        Assert.StartsWith(outcome, await run.FinishAsync());
    }

    [Theory]
    [InlineData(nameof(Races.DirectAsync), "Race"), InlineData(nameof(Races.InHelper), "Race"), InlineData(nameof(Races.InLambda), "Race")]
    [InlineData(nameof(Races.NoneAsync), "None"), InlineData(nameof(Races.WithDiscardAsync), "Race, Discard")]
    public void A_race_counts_only_for_the_method_that_reaches_it(string method, string uses) =>
        Assert.Equal(uses, RaceFinder.UsesOf(typeof(Races).GetMethod(method)!, typeof(Races)).ToString());

    [Theory, InlineData("background", "NOT_AWAITED"), InlineData("winner", "NOT_AWAITED"), InlineData("checked-winner", null)]
    public async Task A_background_call_or_a_failed_winner_blocks_the_run_unless_it_is_checked(string method, string? code)
    {
        await using var program = PlayedRun.NewProgram(static services => new SwimBuilder(services).AddWorkflows<Races>());
        var run = new PlayedRun(static _ => Task.CompletedTask)
        {
            Tool = $"workflows:{method}",
            ArgumentsJson = "{}",
            Worker = PlayedRun.NewWorker(program: program),
        };
        await run.DecideAsync();

        var end = await run.DecideAsync([method == "background" ? run.EndOf(2) : new() { Kind = InputKind.Failed, Step = 1, Code = "NO" }]);

        Assert.Equal(code, end.Failure?.Code);
    }

    [Fact]
    public async Task A_call_that_races_a_deadline_that_has_passed_does_not_block_the_run()
    {
        await using var cluster = MethodCluster.Start(more: static swim => swim.AddWorkflows<Races>());

        var run = await cluster.Client.EnqueueAsync((Races races) => races.DirectAsync());

        Assert.Equal("too late", await run.ResultAsync());
    }

    private static PlayedRun Play(Func<WorkflowContext, Task> body) =>
        new(body) { Tool = "workflows:plain", Worker = PlayedRun.NewWorker(program: Program) };

    private static async Task SendAsync(WorkflowContext wf) => await wf.CallAsync((Tools t) => t.Note("mail"));

    /// <summary>Runs a test's body through a delegate, so that no race is visible in its code.</summary>
    public sealed class Plain(WorkflowContext wf)
    {
        [SwimWorkflow("plain")]
        public Task RunAsync(string name) => Scripted.Bodies[name](wf);
    }

    public sealed class Races(WorkflowContext wf)
    {
        [SwimWorkflow("late")]
        public async Task<string> DirectAsync()
        {
            var deadline = wf.DelayAsync(TimeSpan.Zero);
            await deadline;
            return await Task.WhenAny(SendAsync(wf), deadline) == deadline ? "too late" : "sent";
        }

        [SwimWorkflow("background")]
        public async Task BackgroundAsync()
        {
            _ = SendAsync(wf);
            await wf.DelayAsync(Hour);
        }

        [SwimWorkflow("winner")]
        public async Task WinnerAsync() => await Task.WhenAny(wf.CallAsync((Tools t) => t.Note("mail")), wf.DelayAsync(Hour));

        [SwimWorkflow("checked-winner")]
        public async Task<bool> CheckedWinnerAsync() =>
            (await Task.WhenAny(wf.CallAsync((Tools t) => t.Note("mail")), wf.DelayAsync(Hour))).IsFaulted;

        public Task InHelper() => Racer.WinsAsync(SendAsync(wf), wf.DelayAsync(Hour));

        public Task InLambda() => wf.ForEachAsync([1], 1, _ => Task.WhenAny(SendAsync(wf), wf.DelayAsync(Hour)));

        public async Task NoneAsync() => await SendAsync(wf);

        public async Task WithDiscardAsync()
        {
            _ = SendAsync(wf);
            await DirectAsync();
        }
    }

    private static class Racer
    {
        public static async Task<bool> WinsAsync<T>(T task, Task deadline)
            where T : Task => await Task.WhenAny(task, deadline) == task;
    }
}
