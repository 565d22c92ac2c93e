using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Swim.Application.Tests.Workflows.Runtime;
using Swim.Client.Workflows;
using Swim.Client.Workflows.Replay;
using Swim.Client.Workflows.Serving;

namespace Swim.Application.Tests.Workflows.Escapes;

/// <summary>
/// Pins the order in which branches continue. tests/integration/newest-runtime/run.sh runs these tests with runtime async too, where the
/// order must be
/// the same, or open runs wouldn't replay after an upgrade.
/// </summary>
[SuppressMessage("Performance", "CA1859", Justification = "Returning a task with a result as one without it is what is tested.")]
public sealed class RuntimeAsyncTests
{
    [Fact]
    public void The_tests_run_on_the_runtime_that_was_asked_for()
    {
        var mode = WorkflowCode.UsesRuntimeAsync(typeof(Scripted)) ? "runtime-async" : "state-machines";
        var expected = Environment.GetEnvironmentVariable("SWIM_TEST_RUNTIME") ?? $"{Environment.Version} state-machines";

        Assert.Equal(expected, $"{Environment.Version} {mode}");
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Branches_that_await_one_step_continue_with_the_first_one_last(bool isForwarded) =>
        Assert.Equal("b c d a", await OrderAsync((wf, after) =>
        {
            var step = wf.CallAsync((Tools t) => t.Echo(1));
            return Task.WhenAll("abcd".Select(name => after($"{name}", async () => await (isForwarded ? ForwardAsync() : step))));

            Task<int> StepAsync() => step;
            Task ForwardAsync() => StepAsync();
        }));

    [Fact]
    public async Task Branches_continue_in_the_order_in_which_they_were_woken() =>
        Assert.Equal("semaphore source asynchronous channel again yield", await OrderAsync(async (wf, after) =>
        {
            using var gate = new SemaphoreSlim(0);
            var source = new TaskCompletionSource<int>();
            var asynchronous = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
            var channel = Channel.CreateUnbounded<int>();
            var branches = Task.WhenAll(
                after("channel", async () => await channel.Reader.ReadAsync()),
                after("asynchronous", async () => await WaitAsync(asynchronous)),
                after("source", async () => await WaitAsync(source)),
                after("semaphore", async () => await gate.WaitAsync()),
                after("again", async () => await gate.WaitAsync()));
            await wf.DelayAsync(TimeSpan.Zero);
            gate.Release();
            source.SetResult(1);
            asynchronous.SetResult(1);
            channel.Writer.TryWrite(1);
            gate.Release();
            await Task.WhenAll(branches, after("yield", async () => await Task.Yield()));

            static Task WaitAsync(TaskCompletionSource<int> source) => source.Task;
        }));

    [Fact]
    public async Task A_semaphore_admits_many_branches_in_order() =>
        Assert.Equal(string.Join(' ', Enumerable.Range(0, 300)), await OrderAsync(async (wf, after) =>
        {
            using var gate = new SemaphoreSlim(0);
            var branches = Task.WhenAll(Enumerable.Range(0, 300).Select(number => after($"{number}", async () =>
            {
                await gate.WaitAsync();
                gate.Release();
            })));
            await wf.DelayAsync(TimeSpan.Zero);
            gate.Release(20);
            await branches;
        }));

    [Fact]
    public async Task A_failed_step_reaches_every_branch_that_awaits_it()
    {
        var run = new PlayedRun(static async wf =>
        {
            var step = wf.CallAsync((Tools t) => t.Echo(1));
            Task[] branches = [BranchAsync(), BranchAsync(), BranchAsync()];
            await Assert.ThrowsAsync<StepFailedException>(() => Task.WhenAll(branches));
            Assert.All(branches, static branch => Assert.True(branch.IsFaulted));

            Task<int> StepAsync() => step;
            Task ForwardAsync() => StepAsync();
            async Task BranchAsync() => await ForwardAsync();
        });
        await run.DecideAsync();

        var decided = await run.DecideAsync([new() { Kind = V1.DecisionInput.Types.Kind.Failed, Step = 1, Code = "DOWN" }]);

        Assert.Equal((null, ""), (decided.Failure, await run.FinishAsync()));
    }

    [Theory, InlineData(1), InlineData(2)]
    public async Task Leaving_the_scheduler_after_a_step_without_a_result_blocks_the_run(int branches)
    {
        var run = new PlayedRun(async wf =>
        {
            var step = wf.DelayAsync(TimeSpan.Zero);
            for (var count = 1; count < branches; count++) _ = StayAsync();
            await (branches == 1 ? LeaveAsync() : LeaveSharedAsync());

            async Task StayAsync() => await step;
            async Task LeaveSharedAsync() => await step.ConfigureAwait(false);
            async Task LeaveAsync() => await wf.CallAsync((Tools t) => t.Note("a")).ConfigureAwait(false);
        });

        Assert.StartsWith("NOT_DETERMINISTIC: The method went on outside", await run.FinishAsync());
    }

    [Fact]
    public async Task A_continuation_that_runs_inline_outside_the_scheduler_blocks_the_run()
    {
        var run = new PlayedRun(static wf => wf.DelayAsync(TimeSpan.Zero)
            .ContinueWith(static _ => { }, default, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default));

        Assert.StartsWith("NOT_DETERMINISTIC: The method went on outside", await run.FinishAsync());
    }

    [Fact]
    public async Task Waking_the_application_through_a_semaphore_is_not_an_escape()
    {
        using var lines = new SemaphoreSlim(0);
        var service = Task.Run(async () =>
        {
            for (var count = 0; count < 50; count++) await lines.WaitAsync();
        });
        var run = new PlayedRun(wf => wf.ForEachAsync(Enumerable.Range(0, 50), 5, _ =>
        {
            lines.Release();
            return wf.DelayAsync(TimeSpan.Zero);
        }));

        Assert.Equal("", await run.FinishAsync());
        await service;
    }

    // Runtime async passes an exception straight to its handler, so the depth of a branch no longer delays it.
    [Theory, InlineData(false), InlineData(true)]
    public async Task A_journal_replays_whichever_branch_caught_a_failure_first(bool isDeepFirst)
    {
        var run = new PlayedRun(wf => CatchInBranchesAsync(wf, isDeepFirst ? 0 : 3, isDeepFirst ? 3 : 0, yields: true));
        await run.DecideAsync();
        await run.DecideAsync([new() { Kind = V1.DecisionInput.Types.Kind.Failed, Step = 1, Code = "DOWN" }]);
        Assert.Equal(isDeepFirst ? "1" : "2", run.EndOf(2).Json);

        run.Deploy(static wf => CatchInBranchesAsync(wf, 3, 0, yields: false));

        Assert.Equal("1 2", await run.FinishAsync());
    }

    private static async Task<string> CatchInBranchesAsync(WorkflowContext wf, int firstDepth, int secondDepth, bool yields)
    {
        var step = wf.CallAsync((Tools t) => t.Fail());
        return string.Join(' ', await Task.WhenAll(BranchAsync(1, firstDepth), BranchAsync(2, secondDepth)));

        async Task<int> BranchAsync(int value, int depth)
        {
            await Assert.ThrowsAsync<StepFailedException>(() => NestAsync(yields ? 0 : depth));
            for (var count = 0; yields && count < depth; count++) await Task.Yield();
            return await wf.CallAsync((Tools t) => t.Echo(value));
        }

        async Task NestAsync(int depth)
        {
            if (depth == 0) await step;
            else await NestAsync(depth - 1);
        }
    }

    // The order is the input of a step, so each replay checks it against the journal.
    private static Task<string> OrderAsync(Func<WorkflowContext, Func<string, Func<Task>, Task>, Task> body) =>
        new PlayedRun(wf => RecordAsync(wf, body)) { Worker = PlayedRun.NewWorker(new InstanceCache(0)) }.FinishAsync();

    private static async Task<string> RecordAsync(WorkflowContext wf, Func<WorkflowContext, Func<string, Func<Task>, Task>, Task> body)
    {
        var names = new List<string>();
        await body(wf, async (name, wait) =>
        {
            await wait();
            names.Add(name);
        });
        var order = string.Join(' ', names);
        await wf.CallAsync((Tools t) => t.Note(order));
        return order;
    }
}
