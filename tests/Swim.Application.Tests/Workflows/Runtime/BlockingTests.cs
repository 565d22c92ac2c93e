using Swim.Client.Workflows;
using Swim.Client.Workflows.Serving;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Workflows.Runtime;

public sealed class BlockingTests
{
    private static readonly Dictionary<string, (string Expected, Func<WorkflowContext, Task> Body)> Bugs = new()
    {
        ["exception"] = ("WORKFLOW_EXCEPTION: FormatException at", _ => throw new FormatException("No.")),
        ["own cancel"] = ("WORKFLOW_EXCEPTION: TaskCanceled", wf => wf.DelayAsync(TimeSpan.Zero, new CancellationToken(true))),
        ["real delay"] = ("NOT_DETERMINISTIC: .*no open step", _ => Task.Delay(Timeout.Infinite)),
        ["thread"] = ("NOT_DETERMINISTIC: .*own thread", OnThreadAsync),
        ["task"] = ("NOT_DETERMINISTIC", wf => Task.Run(() => wf.DelayAsync(TimeSpan.Zero))),
        ["async void"] = ("NOT_DETERMINISTIC: An 'async void'", ForgetAsync),
        ["result"] = ("WORKFLOW_STUCK: .*Use await", wf => Task.FromResult(wf.CallAsync((Tools t) => t.Echo(1)).Result)),
        ["recursion"] = ("WORKFLOW_STUCK: .*stack", wf => RecurseAsync(() => wf.DelayAsync(TimeSpan.Zero, new CancellationToken(true)))),
        ["two waits"] = ("INVALID_STEP: .*SwimEvent.For", wf => Task.WhenAny(Repeat(2, () => wf.WaitForAsync(Scripted.Number)))),
        ["child"] = ("INVALID_STEP: .*its own steps", wf => wf.CallAsync((Scripted s) => s.RunAsync(""), new() { Attempts = 2 })),
        ["minus one"] = ("INVALID_STEP: .*TimeSpan.MaxValue", wf => wf.DelayAsync(TimeSpan.FromMilliseconds(-1))),
        ["option"] = ("INVALID_STEP: .*Attempts", wf => RetryAsync(() => wf.CallAsync((Tools t) => t.Echo(1), new() { Attempts = 0 }))),
        ["undo"] = ("INVALID_STEP: .*Compute", wf => wf.CallAsync((Tools t) => t.Echo(1), undo: (t, n) => t.Echo(n + 1))),
        ["no object"] = ("INVALID_STEP: .*properties of an object", wf => wf.CallAsync("tools:echo", 7)),
        ["fan-out"] = ("WORKFLOW_TOO_LARGE: .*3 MiB", wf => Task.WhenAll(Repeat(10_000, () => NoteAsync(wf, 1 << 20)))),
        ["status"] = ("WORKFLOW_TOO_LARGE: .*32 KiB", wf => Task.Factory.StartNew(() => wf.SetStatus(new string('x', 32 << 10)))),
    };

    public static TheoryData<string> BugNames => [.. Bugs.Keys];

    [Theory, MemberData(nameof(BugNames))]
    public async Task A_bug_blocks_the_run_at_its_line_and_corrected_code_continues_it(string bug)
    {
        var run = new PlayedRun(wf => AfterStepAsync(wf, Bugs[bug].Body));

        var blocked = await run.FinishAsync();
        run.Deploy(wf => AfterStepAsync(wf, static _ => Task.CompletedTask));

        Assert.Matches($"^{Bugs[bug].Expected}", blocked);
        Assert.Matches(@" BlockingTests.cs:\d+", blocked);
        Assert.Equal("7", await run.FinishAsync());
    }

    [Fact]
    public async Task ConfigureAwait_is_noticed_before_anything_is_stored_although_another_step_is_open()
    {
        var run = new PlayedRun(wf => Task.WhenAll(LeaveAsync(wf), wf.WaitForAsync(Scripted.Number)));

        Assert.StartsWith("NOT_DETERMINISTIC", await run.FinishAsync());
        Assert.Single(run.Journal);
    }

    [Fact]
    public async Task A_result_that_does_not_fit_or_is_too_large_blocks_the_run()
    {
        var unfit = new PlayedRun(wf => RetryAsync(() => wf.CallAsync<int>("tools:echo", new { value = "text" })));
        var large = new PlayedRun(static _ => Task.FromResult(new string('x', 2 << 20)));

        Assert.StartsWith("UNREADABLE_VALUE: The result of the call of tools:echo at", await unfit.FinishAsync());
        Assert.StartsWith("WORKFLOW_TOO_LARGE: The result of Scripted.RunAsync", await large.FinishAsync());
    }

    [Fact, Trait("Speed", "Slow")]
    [Trait("Speed", "Long")]
    public async Task A_run_is_blocked_at_its_limits_of_steps_and_bytes()
    {
        var many = new PlayedRun(wf => RetryAsync(() => Task.WhenAll(Repeat(25_000, () => wf.DelayAsync(TimeSpan.Zero)))));
        var large = new PlayedRun(wf => RetryAsync(() => NoteAsync(wf, 1 << 20)));

        await many.DecideAsync();
        Assert.NotNull((await many.DecideAsync(many.Open.Keys.Select(many.EndOf))).Decided);

        Assert.Contains("50000 steps", (await many.DecideAsync(many.Open.Keys.Select(many.EndOf))).Failure.Message);
        Assert.Contains("64 MiB", await large.FinishAsync());
    }

    [Fact, Trait("Speed", "Slow")]
    public async Task A_run_at_its_limit_of_steps_cleans_up_after_a_cancel()
    {
        var run = new PlayedRun(wf => WithCleanupAsync(wf, async () =>
        {
            for (var half = 0; half < 2; half++) await Task.WhenAll(Repeat(25_000, () => wf.DelayAsync(TimeSpan.Zero)));
        }));
        await run.DecideAsync();
        await run.DecideAsync(run.Open.Keys.Select(run.EndOf));

        await run.DecideAsync([PlayedRun.Cancel]);

        Assert.Equal(50_001, Assert.Single(run.Open.Keys));
        Assert.Equal("Cancelled", await run.FinishAsync());
    }

    [Fact]
    public async Task Each_branch_of_a_fan_out_may_be_refused_again_after_its_cleanup()
    {
        var run = new PlayedRun(wf => Task.WhenAll(Repeat(300, async () =>
        {
            await Task.WhenAny(WithCleanupAsync(wf, () => NoteAsync(wf, 1)));
            await NoteAsync(wf, 2);
        })));
        await run.DecideAsync();

        await run.DecideAsync([PlayedRun.Cancel]);

        Assert.Equal("Cancelled", await run.FinishAsync());
        Assert.Empty(run.Open);
    }

    [Fact]
    public async Task A_cancel_ends_a_loop_that_keeps_cleaning_up()
    {
        var run = new PlayedRun(wf => RetryAsync(() => WithCleanupAsync(wf, () => NoteAsync(wf, 1))));
        await run.DecideAsync();

        await run.DecideAsync([PlayedRun.Cancel]);

        Assert.Equal(("Cancelled", 102), (await run.FinishAsync(), run.Journal.Count));
    }

    [Fact]
    public async Task A_result_that_comes_behind_the_end_of_the_method_is_given_up()
    {
        var run = new PlayedRun(async wf => await Task.WhenAny(NoteAsync(wf, 1), NoteAsync(wf, 2)));
        run.Worker.ChecksReplay = true;
        await run.DecideAsync();

        var answer = await run.DecideAsync([run.EndOf(1), run.EndOf(2)]);

        Assert.Equal(["Cancel 2", "Return 0"], answer.Decided.Commands.Select(static command => $"{command.Kind} {command.Step}"));
    }

    [Fact]
    public async Task A_throttled_fan_out_cleans_up_after_a_cancel()
    {
        var run = new PlayedRun(async wf =>
        {
            using var gate = new SemaphoreSlim(5);
            await WithCleanupAsync(wf, () => Task.WhenAll(Enumerable.Range(0, 300).Select(InTurnAsync)));

            async Task InTurnAsync(int item)
            {
                await gate.WaitAsync();
                try
                {
                    await NoteAsync(wf, item);
                }
                finally
                {
                    gate.Release();
                }
            }
        });
        await run.DecideAsync();

        await run.DecideAsync([PlayedRun.Cancel]);

        Assert.Contains("clean", run.Last.Json);
        Assert.Equal("Cancelled", await run.FinishAsync());
    }

    [Fact, Trait("Speed", "Slow")]
    public async Task A_cancel_ends_a_method_that_catches_everything()
    {
        var calls = 0;
        var run = new PlayedRun(wf => RetryAsync(() => NoteAsync(wf, ++calls)));
        await run.DecideAsync();

        await run.DecideAsync([PlayedRun.Cancel]);

        Assert.Equal(("Cancelled", 50_001), (await run.FinishAsync(), calls));
    }

    [Fact]
    public async Task A_cancel_ends_a_method_that_retries_by_calling_itself()
    {
        var run = new PlayedRun(wf => RecurseAsync(() => NoteAsync(wf, 1)));
        await run.DecideAsync();

        await run.DecideAsync([PlayedRun.Cancel]);

        Assert.Equal("Cancelled", await run.FinishAsync());
    }

    [Fact, Trait("Speed", "Slow")]
    public async Task Code_that_never_returns_keeps_only_a_few_threads()
    {
        var worker = PlayedRun.NewWorker(patienceSeconds: 0.2);
        using var released = new ManualResetEventSlim();
        var begun = 0;
        var runs = Enumerable.Range(0, CodeWatchdog.StuckPerMethodMax + 2).Select(_ => new PlayedRun(Hang) { Worker = worker }).ToList();
        // The first run compiles the code, which may take longer than the watchdog waits.
        await new PlayedRun(static _ => Task.CompletedTask).FinishAsync();

        foreach (var run in runs.Prepend(runs[0])) Assert.StartsWith("WORKFLOW_STUCK", await run.FinishAsync());
        Assert.InRange(begun, 1, CodeWatchdog.StuckPerMethodMax);
        released.Set();

        await TestCluster.UntilAsync("the run goes on", async () => await runs[0].FinishAsync() == "done");

        Task Hang(WorkflowContext wf)
        {
            Interlocked.Increment(ref begun);
            released.Wait(TimeSpan.FromMinutes(2));
            return Task.FromResult("done");
        }
    }

    private static IEnumerable<Task> Repeat(int count, Func<Task> begin) => Enumerable.Range(0, count).Select(_ => begin());

    private static Task NoteAsync(WorkflowContext wf, int length) => wf.CallAsync((Tools t) => t.Note(new string('x', length)));

    private static async Task LeaveAsync(WorkflowContext wf) => await NoteAsync(wf, 1).ConfigureAwait(false);

    private static async Task<string> AfterStepAsync(WorkflowContext wf, Func<WorkflowContext, Task> rest)
    {
        var value = await wf.CallAsync((Tools t) => t.Echo(7));
        await rest(wf);
        return $"{value}";
    }

    private static async Task RetryAsync(Func<Task> step)
    {
        for (var round = 0; round < 100_000; round++)
        {
            try
            {
                await step();
            }
            catch (Exception fault) when (fault is not OutOfMemoryException)
            {
                // The runtime has to cope with such a loop.
            }
        }
    }

    private static async Task WithCleanupAsync(WorkflowContext wf, Func<Task> work)
    {
        try
        {
            await work();
        }
        finally
        {
            await wf.CallAsync((Tools t) => t.Note("clean"), new() { Cleanup = true });
        }
    }

    private static async Task RecurseAsync(Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (OperationCanceledException)
        {
            await WithLargeFrameAsync();
        }

        // The stack then runs out soon, whatever its size.
        Task WithLargeFrameAsync()
        {
            Span<byte> frame = stackalloc byte[8 << 10];
            var rest = RecurseAsync(step);
            Assert.False(frame.Contains((byte)1));
            return rest;
        }
    }

    private static Task OnThreadAsync(WorkflowContext wf)
    {
        var thread = new Thread(() => Task.WhenAll(Repeat(3, () => NoteAsync(wf, 1))));
        thread.Start();
        thread.Join();
        return Task.CompletedTask;
    }

    private static Task ForgetAsync(WorkflowContext wf)
    {
        Action forgotten = async () => await Task.FromException(new IOException());
        forgotten();
        return NoteAsync(wf, 1);
    }
}
