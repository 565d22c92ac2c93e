using Swim.Application.Tests.Workflows.Runtime;
using Swim.Client.Workflows;
using Swim.Client.Workflows.Replay;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Workflows.Escapes;

/// <summary>Tries what messages and the analyzer suggest, mostly on a real node.</summary>
[Trait("Speed", "Slow")]
public sealed class RemedyTests
{
    private static readonly StepOptions Cleanup = new() { Cleanup = true };

    private readonly Effects _effects = new();

    [Fact]
    public async Task The_suggested_patterns_work_on_a_node()
    {
        await using var app = await StartNodeAsync();

        foreach (var wait in Primitives.Deterministic.Values)
            Assert.Equal("signalled", await ResultAsync(await StartAsync(app, Scripted.Child(wf => Primitives.RaceAsync(wf, wait)))));
        Assert.Equal("6", await ResultAsync(await StartAsync(app, Scripted.Child(SumAsync))));

        static async Task<string> SumAsync(WorkflowContext wf)
        {
            var numbers = await wf.MapAsync([1, 2, 3], 2, n => wf.CallAsync((Tools t) => t.Echo(n), undo: (t, result) => t.Echo(result)));
            var open = numbers.Select(n => wf.CallAsync((Tools t) => t.Echo(n), new() { Timeout = TimeSpan.FromHours(1) })).ToList();
            var sum = 0;
            while (open.Count > 0)
            {
                var first = await Task.WhenAny(open);
                open.Remove(first);
                sum += await first;
            }

            return $"{sum}";
        }
    }

    [Fact, Trait("Speed", "Long")]
    public async Task Wrapping_a_raced_semaphore_continues_the_blocked_run() => Assert.Equal("signalled", await FixAsync(
        static wf => Primitives.RaceAsync(wf, Primitives.Escaping["semaphore, WhenAny"]),
        "wrap it in your own async method",
        static wf => Primitives.RaceAsync(wf, Primitives.Deterministic["awaited semaphore"])));

    [Fact, Trait("Speed", "Long")]
    public Task Removing_a_system_timer_continues_the_blocked_run() => FixAsync(
        static wf => Task.WhenAny(wf.DelayAsync(TimeSpan.FromSeconds(2)), Task.Delay(TimeSpan.FromSeconds(1))),
        "started a system timer",
        static wf => wf.DelayAsync(TimeSpan.FromSeconds(2)));

    [Theory, InlineData(true), InlineData(false), Trait("Speed", "Long")]
    public async Task Making_the_missed_step_last_continues_a_run_that_went_on_after_its_exception(bool isFinally)
    {
        await FixAsync(wf => NotifyAsync(wf, isFinally, static () => throw new FormatException()), "missed steps after", async wf =>
        {
            await NotifyAsync(wf, isFinally, static () => Task.CompletedTask);
            await NoteAsync(wf, "send");
        });

        Assert.Equal(["load", "release", "send"], _effects.Done);
    }

    [Fact]
    public async Task Since_defers_the_missed_step_only_for_runs_that_hit_the_bug()
    {
        var blocked = new PlayedRun(wf => NotifyAsync(wf, true, static () => throw new FormatException()));
        var fresh = new PlayedRun(FixedAsync);
        await blocked.FinishAsync();
        blocked.Deploy(static wf => NotifyAsync(wf, true, () => NoteAsync(wf, "send")));
        Assert.Matches("^REPLAY_MISMATCH.*If you fixed an exception", await blocked.FinishAsync());

        blocked.Deploy(FixedAsync);

        Assert.Equal(("late", "in place"), (await blocked.FinishAsync(), await fresh.FinishAsync()));

        static async Task<string> FixedAsync(WorkflowContext wf)
        {
            var isMissed = false;
            await NotifyAsync(wf, true, () => (isMissed = !wf.Since(2)) ? Task.CompletedTask : NoteAsync(wf, "send"));
            if (isMissed) await NoteAsync(wf, "send");
            return isMissed ? "late" : "in place";
        }
    }

    [Theory, InlineData(false, "charge refund"), InlineData(true, "charge close refund")]
    public async Task A_run_that_is_cancelled_while_it_awaits_a_condition_compensates(bool hasToken, string effects)
    {
        await using var app = await StartNodeAsync();
        var waitingChild = Scripted.Child(static wf => wf.TryWaitForAsync(Scripted.Number, TimeSpan.FromMilliseconds(1)));
        var run = await StartAsync(app, Scripted.Child(async wf =>
        {
            var signed = new TaskCompletionSource();
            _ = ListenAsync(wf, signed);
            await wf.CallAsync((Tools t) => t.Note("charge"), undo: t => t.Note("refund"));
            try
            {
                wf.SetStatus("waiting");
                await (hasToken ? signed.Task.WaitAsync(wf.CancellationToken) : signed.Task);
            }
            finally
            {
                await wf.CallAsync((Scripted s) => s.RunAsync(waitingChild), Cleanup);
                await wf.CallAsync((Tools t) => t.Note("close"), Cleanup);
            }
        }));
        await TestCluster.UntilAsync("the run waits", async () => await run.StatusAsync<string>() is not null);

        await run.CancelAsync();
        if (!hasToken)
        {
            await TestCluster.UntilAsync("the run is blocked", async () =>
                $"{await app.Client.ExplainAsync(run.Id)}".Contains("finally blocks can", StringComparison.Ordinal));
            await run.ForceCancelAsync();
        }

        await run.EndAsync().WaitAsync(TestApp.Patience);

        Assert.Equal(effects, string.Join(' ', _effects.Done));
    }

    [Fact]
    public async Task A_cancelled_run_ends_after_its_last_cleanup_step_and_replays()
    {
        await using var program = PlayedRun.NewProgram(static services => new SwimBuilder(services).AddWorkflows<Waiting>());
        var run = new PlayedRun(Stuck) { Tool = "workflows:waiting", ArgumentsJson = "{}", Worker = PlayedRun.NewWorker(program: program) };
        run.Worker.ChecksReplay = true;
        await run.DecideAsync();

        await run.DecideAsync([PlayedRun.Cancel]);

        Assert.Equal(("Cancelled", 3), (await run.FinishAsync(), run.Journal.Count));
    }

    [Fact]
    public async Task A_cancelled_run_that_cannot_reach_its_cleanup_is_blocked_until_it_passes_the_token()
    {
        var run = new PlayedRun(static wf => Waiting.WithCleanupAsync(wf, Stuck(wf)));
        await run.DecideAsync();

        Assert.Equal("CLEANUP_UNREACHABLE", (await run.DecideAsync([PlayedRun.Cancel])).Failure.Code);
        run.Deploy(static wf => Waiting.WithCleanupAsync(wf, Stuck(wf).WaitAsync(wf.CancellationToken)));
        await run.DecideAsync([PlayedRun.Cancel]);

        Assert.Contains("close", Assert.Single(run.Open.Values).Json);
        Assert.Equal("Cancelled", await run.FinishAsync());
    }

    [Theory]
    [InlineData(nameof(Waiting.RunAsync), false), InlineData(nameof(Waiting.WithCleanupAsync), true)]
    [InlineData(nameof(Waiting.ThroughLambdaAsync), true), InlineData(nameof(Waiting.ThroughDelegateAsync), true)]
    public void Cleanup_is_found_in_the_code_that_a_method_calls(string method, bool mayHaveCleanup) =>
        Assert.Equal(mayHaveCleanup, CleanupSearch.MayFindIn(typeof(Waiting).GetMethod(method)!));

    private static Task Stuck(WorkflowContext wf) => Task.WhenAll(wf.WaitForAsync(Scripted.Number), new TaskCompletionSource().Task);

    public sealed class Waiting(WorkflowContext wf)
    {
        public static async Task WithCleanupAsync(WorkflowContext context, Task work)
        {
            try
            {
                await work;
            }
            finally
            {
                await NoteAsync(context, "close");
            }
        }

        public static Task ThroughDelegateAsync(Func<Task> work) => work();

        [SwimWorkflow("waiting")]
        public async Task RunAsync()
        {
            using var unused = new CancellationTokenSource();
            await Task.WhenAll(wf.CallAsync((Tools t) => t.Echo(1), Cleanup), new TaskCompletionSource().Task);
        }

        public Task ThroughLambdaAsync(Task[] work) => Task.WhenAll(work.Select(async one => await WithCleanupAsync(wf, one)));
    }

    private static async Task ListenAsync(WorkflowContext wf, TaskCompletionSource signed)
    {
        await wf.WaitForAsync(Scripted.Number);
        signed.SetResult();
    }

    private static Task NoteAsync(WorkflowContext wf, string text) => wf.CallAsync((Tools t) => t.Note(text), Cleanup);

    // The release is stored after an exception in 'send', either by the finally block or by another branch.
    private static async Task NotifyAsync(WorkflowContext wf, bool isFinally, Func<Task> send)
    {
        try
        {
            await NoteAsync(wf, "load");
            await (isFinally ? send() : Task.WhenAll(BranchAsync(), NoteAsync(wf, "release")));
        }
        finally
        {
            if (isFinally) await NoteAsync(wf, "release");
        }

        async Task BranchAsync() => await send();
    }

    private static async Task<WorkflowHandle> StartAsync(TestApp app, string name) =>
        (await app.Client.EnqueueAsync((Scripted s) => s.RunAsync(name))).Workflow;

    private static async Task<string?> ResultAsync(WorkflowHandle run) => await run.ResultAsync<string?>().WaitAsync(TestApp.Patience);

    private Task<TestApp> StartNodeAsync() => TestApp.NodeAsync(swim => Scripted.AddTo(swim, _effects));

    private async Task<string?> FixAsync(Func<WorkflowContext, Task> buggy, string advice, Func<WorkflowContext, Task> corrected)
    {
        await using var app = await StartNodeAsync();
        var name = Scripted.Child(buggy);
        var run = await StartAsync(app, name);
        await TestCluster.UntilAsync("the run is blocked", async () =>
            (await app.Client.GetStatusAsync(new() { WorkflowId = run.Id })).BlockedMessage.Contains(advice, StringComparison.Ordinal));
        Scripted.Set(name, corrected);
        return await ResultAsync(run);
    }
}
