using System.Diagnostics;

namespace Swim.Conformance.Tests;

[Trait("Speed", "Slow")]
public sealed class BlockedHandlerTests(ITestOutputHelper output) : ConformanceCases(output)
{
    [Theory, CSharp, TypeScript, Python, Covers("Connect")]
    public async Task A_handler_that_blocks_for_longer_than_the_lease_keeps_it(Language language)
    {
        var session = await StartWorkerAsync(language);

        // If the machine delays a ping for the whole lease, the worker is right to stop. The case then starts again with a longer lease.
        for (var lease = TimeSpan.FromSeconds(1); lease.TotalSeconds <= 9; lease *= 3)
        {
            var (waiting, blocking) = (await session.StartGatedAsync(), await session.StartGatedAsync("test:block"));
            var longestGap = await PingForLongerThanAsync(lease, session.Stream);
            await blocking.AssertStillRunsAsync();
            if (longestGap >= lease - Timeouts.Tolerance) continue;
            await waiting.AssertStillRunsAsync();
            return;
        }

        Assert.Fail("The worker's heartbeats were late for every lease.");
    }

    [Theory, CSharp, TypeScript, Python, Covers("Connect")]
    public async Task An_attempt_beside_a_blocked_handler_either_runs_or_is_handed_back(Language language)
    {
        var session = await StartWorkerAsync(language);
        var blocking = await session.StartGatedAsync("test:block");
        var once = session.Assign("test:echo", new { value = 1 }, static assignment => assignment.AtMostOnce = true);
        var final = await session.RunAsync("test:echo", new { value = 7 });
        var received = session.Stream.Received;
        if (final.Stopped)
        {
            Assert.True(final.NotStarted);
            Assert.True(received.Items.TakeWhile(message => !ReferenceEquals(message, final)).Last(IsHeartbeat).Stalled);
        }
        else
        {
            Expect.Output("7", final);
        }

        var healthyHeartbeats = received.Items.Count(IsHealthy);
        await blocking.AssertStillRunsAsync();
        await received.WaitAsync("a heartbeat that isn't stalled", IsHealthy, skip: healthyHeartbeats);
        var finalOfOnce = await once.FinishAsync();
        if (final.Stopped) Assert.True(finalOfOnce is { Stopped: true, NotStarted: true });
        else Expect.Output("1", finalOfOnce);
        Expect.Output("8", await session.RunAsync("test:echo", new { value = 8 }));

        static bool IsHeartbeat(WorkerMessage message) => message.Heartbeat;
        static bool IsHealthy(WorkerMessage message) => message is { Heartbeat: true, Stalled: false };
    }

    // Returns an upper bound for the time that the worker has gone without a ping.
    private static async Task<TimeSpan> PingForLongerThanAsync(TimeSpan lease, WorkerStream stream)
    {
        var clock = Stopwatch.StartNew();
        var (previousPing, longestGap) = (TimeSpan.Zero, TimeSpan.Zero);
        for (var isLast = false; !isLast; await Task.Delay(100))
        {
            var sentAt = clock.Elapsed;
            isLast = sentAt > lease * 1.5;
            stream.LeaseMs = isLast ? WorkerStream.LongLeaseMs : (long)lease.TotalMilliseconds;
            await stream.RoundTripAsync();
            if (clock.Elapsed - previousPing > longestGap) longestGap = clock.Elapsed - previousPing;
            previousPing = sentAt;
        }

        return longestGap;
    }
}
