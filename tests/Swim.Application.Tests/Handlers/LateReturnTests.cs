using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Handlers;

public sealed class LateReturnTests
{
    [Theory, InlineData("2s", null, "its Timeout of 00:00:02"), InlineData("1h", "3s", "its HeartbeatTimeout of 00:00:03")]
    public async Task A_handler_that_returns_after_its_timeout_gets_a_warning(string timeout, string? heartbeatTimeout, string expected)
    {
        using var log = new KeptLines();
        await using var cluster = new SwimTestCluster(swim => swim
            .AddTask("slow:work", (TaskContext t) => t.Services.GetRequiredService<Overlaps>().HoldAsync(), 1, timeout, heartbeatTimeout)
            .Services.AddSingleton<ILoggerProvider>(log).AddSingleton<Overlaps>());

        await cluster.Client.StartAsync(TestApp.One("slow:work"));
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Contains($"slow:work returned after {expected}", Assert.Single(log.All, static line => line.Event is 2094 or 2095).Text);
    }

    [Fact, Trait("Speed", "Slow")]
    public async Task A_handler_that_swallows_its_cancellation_gets_a_warning()
    {
        using var log = new KeptLines();
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var app = await TestApp.NodeAsync(swim => swim.AddTask("slow:work", async (CancellationToken cancel) =>
        {
            started.TrySetResult();
            await Task.Delay(Timeout.Infinite, cancel).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }, timeout: "1h").Services.AddSingleton<ILoggerProvider>(log));

        var run = await app.Client.StartAsync(TestApp.One("slow:work"));
        await started.Task.WaitAsync(TestApp.Patience);
        await run.CancelAsync();

        await TestCluster.UntilAsync("the warning is logged", () => Task.FromResult(log.All.Any(static line => line.Event == 2095)));
        Assert.Equal("CANCELLED", Assert.Single(log.All, static line => line.Event == 2095)["Reason"]);
    }
}
