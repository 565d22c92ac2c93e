using Hangfire.Storage;
using Swim.Hangfire.Recurring;

namespace Swim.Hangfire.Tests.Hosting;

[Trait("Speed", "Slow")]
public sealed class ClusterLockTests
{
    [Fact]
    public async Task A_lock_is_renewed_while_it_is_held_and_its_loss_is_noticed()
    {
        await using var host = await TestHost.NodeAsync();
        var clock = new HolderClock();
        using var held = ClusterLock.Take(host.Swim, clock, "report", TimeSpan.Zero);

        clock.Elapsed = TimeSpan.FromHours(1);
        Assert.Contains("'report'", Assert.Throws<InvalidOperationException>(held.RequireHeld).Message);
        await Wait.UntilAsync(RenewAndCheck);
        Assert.Throws<DistributedLockTimeoutException>(() => ClusterLock.Take(host.Swim, TimeProvider.System, "report", TimeSpan.Zero));

        var run = Assert.Single((await host.Swim.ListAsync(new())).Workflows, static run => run.Name == "hangfire:lock");
        await host.Swim.CancelAsync(run.WorkflowId);
        using var next = ClusterLock.Take(host.Swim, TimeProvider.System, "report", TimeSpan.FromSeconds(30));
        clock.Elapsed = TimeSpan.FromHours(2);
        await held.RenewAsync();
        Assert.Throws<InvalidOperationException>(held.RequireHeld);

        bool RenewAndCheck()
        {
            clock.Fire();
            return Record.Exception(held.RequireHeld) is null;
        }
    }

    private sealed class HolderClock : TimeProvider
    {
        public TimeSpan Elapsed { get; set; }

        public Action Fire { get; private set; } = null!;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Elapsed.Ticks;

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Elapsed;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Assert.InRange(period, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(20));
            Fire = () => callback(state);
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }
}
