using Microsoft.Extensions.Logging;
using Swim.Application.Tests.Workflows.Runtime;
using Swim.Client.Workflows;
using Swim.Client.Workflows.Serving;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Workflows.Escapes;

public sealed class UnobservedExceptionTests : IDisposable
{
    private readonly KeptLines _log = new();
    private readonly ServiceProvider _program;

    public UnobservedExceptionTests() => _program = PlayedRun.NewProgram(services => services.AddSingleton<ILoggerProvider>(_log));

    private int Warnings => _log.All.Count(static line => line.Event == 2110);

    public void Dispose()
    {
        _program.Dispose();
        _log.Dispose();
    }

    [Theory, InlineData(1, 1), InlineData(30, 10)]
    public async Task A_listener_that_throws_is_logged_once_and_blocks_the_return(int listeners, int warnings)
    {
        var outcome = await NewRun(async wf =>
        {
            var signal = wf.WaitForAsync(Scripted.Number);
            for (var count = 0; count < listeners; count++) _ = ThrowAfterAsync(signal);
            for (var count = 0; count < 3; count++) await wf.DelayAsync(TimeSpan.Zero);
        }).FinishAsync();

        Assert.Matches("^NOT_AWAITED: .* threw FormatException", outcome);
        Assert.Equal(warnings, Warnings);
    }

    [Fact]
    public async Task An_exception_that_is_caught_is_not_logged()
    {
        var run = NewRun(static wf => Assert.ThrowsAsync<FormatException>(() => ThrowAfterAsync(wf.DelayAsync(TimeSpan.Zero))));

        Assert.Equal(("", 0), (await run.FinishAsync(), Warnings));
    }

    [Theory, InlineData(true, 0), InlineData(false, 1), Trait("Speed", "Slow")]
    public async Task A_failed_step_in_a_branch_is_logged_only_if_the_run_ends_without_awaiting_it(bool isAwaited, int warnings)
    {
        var run = NewRun(async wf =>
        {
            var branch = ThrowAfterAsync(wf.CallAsync((Tools t) => t.Echo(1)));
            await wf.DelayAsync(TimeSpan.Zero);
            if (isAwaited) await branch;
        });
        await run.DecideAsync();

        await run.DecideAsync([new() { Kind = V1.DecisionInput.Types.Kind.Failed, Step = 1, Code = "DOWN" }]);
        await run.FinishAsync();

        // No instance is cached, so this finalizes the branch's task from the decision in which the step failed.
        await Task.Yield();
        GC.Collect();
        GC.WaitForPendingFinalizers();

        Assert.Equal(warnings, Warnings);
    }

    [Fact, Trait("Speed", "Slow")]
    public async Task An_exception_before_the_first_await_is_logged_when_its_task_is_collected()
    {
        await NewRun(static wf =>
        {
            _ = ThrowAfterAsync(Task.CompletedTask);
            return wf.DelayAsync(TimeSpan.Zero);
        }).FinishAsync();

        await TestCluster.UntilAsync("the exception is logged", () =>
        {
            GC.Collect();
            return Task.FromResult(Warnings == 1);
        });
    }

    private static async Task ThrowAfterAsync(Task step)
    {
        await step;
        throw new FormatException();
    }

    private PlayedRun NewRun(Func<WorkflowContext, Task> body) =>
        new(body) { Worker = PlayedRun.NewWorker(new InstanceCache(0), program: _program) };
}
