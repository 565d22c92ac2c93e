using FsCheck;
using FsCheck.Xunit;
using Swim.Application.Tests.Workflows;
using Swim.Application.Tests.Workflows.Runtime;
using Swim.Client.Buffers;
using Swim.Client.Workflows.Serving;

namespace Swim.Application.Tests.Limits;

public sealed class CacheBudgetTests
{
    [Property]
    public void The_cache_yields_to_the_application_and_to_buffers(DoNotSize<uint> limit, DoNotSize<uint> used, DoNotSize<uint> more)
    {
        var cache = MemoryBudget.CacheLimitOf(limit.Item, used.Item, 0);

        Assert.InRange(cache, 0, Math.Clamp((limit.Item / 8 * 7L) - used.Item, 0, limit.Item / 4));
        Assert.InRange(MemoryBudget.CacheLimitOf(limit.Item, (long)used.Item + more.Item, 0), 0, cache);
        Assert.InRange(MemoryBudget.CacheLimitOf(limit.Item, used.Item, more.Item), 0, cache);
    }

    [Fact]
    public void By_default_the_cache_uses_at_most_a_quarter_of_the_heap() =>
        Assert.InRange(new InstanceCache().Budget(), 0, MemoryBudget.HeapLimit / 4);

    [Theory]
    [InlineData(0, true)]
    [InlineData(1 << 20, false)]
    public async Task A_new_instance_evicts_an_older_one_when_memory_is_short(long budget, bool isEvicted)
    {
        var worker = PlayedRun.NewWorker(new InstanceCache { Budget = () => budget, Clock = new SecondsClock() });
        var older = new PlayedRun(static wf => wf.WaitForAsync(Scripted.Number)) { Worker = worker };
        await older.DecideAsync();

        await new PlayedRun(static wf => wf.WaitForAsync(Scripted.Number)) { Worker = worker }.DecideAsync();

        Assert.NotNull((await older.DecideAsync()).Decided);
        Assert.Equal(isEvicted ? 1 : 0, older.DecisionsRead);
    }

    [Theory]
    [InlineData(0, 0, false)]
    [InlineData(0, 1, true)]
    [InlineData(1 << 20, 3_599, false)]
    [InlineData(1 << 20, 3_600, true)]
    public async Task An_idle_instance_is_evicted_when_memory_is_short_or_after_an_hour(long budget, int idleSeconds, bool isEvicted)
    {
        var clock = new SecondsClock();
        var cache = new InstanceCache { Budget = () => budget, Clock = clock };
        var run = new PlayedRun(static wf => wf.WaitForAsync(Scripted.Number)) { Worker = PlayedRun.NewWorker(cache) };
        await run.DecideAsync();

        clock.Seconds += idleSeconds;
        cache.Trim();

        Assert.NotNull((await run.DecideAsync()).Decided);
        Assert.Equal(isEvicted ? 1 : 0, run.DecisionsRead);
    }

    private sealed class SecondsClock : TimeProvider
    {
        public int Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
