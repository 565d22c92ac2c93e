using Swim.Client.Workflows;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Workflows;

/// <summary>
/// Lets <see cref="StepOptions.TotalTimeout"/> expire while a handler runs. That needs a real node, because the test cluster's clock stops
/// during a handler.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class RunningTotalTimeoutTests
{
    private static readonly StepOptions Brief = new() { TotalTimeout = TimeSpan.FromSeconds(3), Backoff = TimeSpan.Zero };

    private readonly Effects _effects = new();
    private readonly TaskCompletionSource _mayReturn = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Theory]
    [InlineData(false, "slow:hang didn't finish within its TotalTimeout. Its last error was DOWN: It is down.")]
    [InlineData(true, "slow:hang didn't finish within its TotalTimeout.")]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_running_attempt_is_cancelled_and_not_repeated(bool isAtMostOnce, string message)
    {
        await using var app = await StartAsync();

        var run = await EnqueueAsync(app, wf =>
            wf.CallAsync((Slow s) => s.HangAsync(!isAtMostOnce), Brief with { AtMostOnce = isAtMostOnce, Concurrency = 1 }));

        var error = (await TestApp.EndOfAsync(run)).Error;
        Assert.Equal("TIMEOUT", error.Code);
        Assert.EndsWith(message, error.Message);
        Assert.Equal(["cancelled"], _effects.Done);
        Assert.Equal(1, _effects.Attempts);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_success_after_the_run_has_failed_is_compensated()
    {
        await using var app = await StartAsync();
        var run = await EnqueueAsync(app, static wf => wf.CallAsync((Slow s) => s.ChargeAsync(), Brief, undo: (s, id) => s.Refund(id)));

        Assert.Equal("TIMEOUT", (await TestApp.EndOfAsync(run)).Error.Code);
        Assert.Empty(_effects.Done);
        _mayReturn.SetResult();

        await TestCluster.UntilAsync("the charge is refunded", () => Task.FromResult(_effects.Done.Count == 2));
        Assert.Equal(["charge", "refund p1"], _effects.Done);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task With_WaitForStop_a_slow_success_completes_the_step_and_is_compensated_in_order()
    {
        await using var app = await StartAsync();
        var run = await EnqueueAsync(app, static async wf =>
        {
            await ChildTests.BookAsync(wf, "seat");
            var charge = wf.CallAsync((Slow s) => s.ChargeAsync(), Brief with { WaitForStop = true }, undo: (s, id) => s.Refund(id));

            // Without WaitForStop, the handler would be abandoned 5 seconds after the timeout.
            await wf.DelayAsync(TimeSpan.FromSeconds(10));
            await wf.CallAsync((Slow s) => s.Release());
            throw new TaskFailedException("REJECTED", await charge);
        });

        Assert.Equal("REJECTED", (await TestApp.EndOfAsync(run)).Error.Code);
        Assert.Equal(["seat", "charge", "refund p1", "undo seat"], _effects.Done);
    }

    private static async Task<WorkflowHandle> EnqueueAsync(TestApp app, Func<WorkflowContext, Task> body)
    {
        var name = Scripted.Child(body);
        return await app.Client.EnqueueAsync<Scripted>(s => s.RunAsync(name));
    }

    private Task<TestApp> StartAsync() => TestApp.NodeAsync(swim =>
    {
        Scripted.AddTo(swim.AddTasks<Slow>(), _effects);
        swim.Services.AddSingleton(_mayReturn);
    });

    public sealed class Slow(Effects effects, TaskCompletionSource mayReturn)
    {
        [SwimTask("slow:hang")]
        public async Task HangAsync(bool failsFirst, TaskContext? task = null, CancellationToken cancel = default)
        {
            if (failsFirst && task!.Attempt == 1) throw new TaskFailedException("DOWN", "It is down.");
            await Task.Delay(Timeout.Infinite, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            effects.Add(task, "cancelled");
            cancel.ThrowIfCancellationRequested();
        }

        [SwimTask("slow:charge")]
        public async Task<string> ChargeAsync(TaskContext? task = null)
        {
            await mayReturn.Task;
            effects.Add(task, "charge");
            return "p1";
        }

        [SwimTask("slow:release")]
        public void Release() => mayReturn.TrySetResult();

        [SwimTask("slow:refund")]
        public void Refund(string payment, TaskContext? task = null) => effects.Add(task, $"refund {payment}");
    }
}
