using System.Threading.Channels;
using Swim.Application.Tests.Workflows.Runtime;
using Swim.Client.Workflows;
using Swim.Client.Workflows.Escapes;
using Swim.Client.Workflows.Serving;

namespace Swim.Application.Tests.Workflows.Escapes;

/// <summary>No instance is cached here, so an escape that is noticed late would be forgotten.</summary>
public sealed class EscapeTests
{
    // A played run's clock advances one second per decision, so this many decisions pass the timeout long before real time does.
    private const int Ticks = 65;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private static readonly Dictionary<string, Func<Task, Task>> Timeouts = new()
    {
        ["Task.Delay"] = work => Task.WhenAny(work, Task.Delay(Minute)),
        ["WaitAsync"] = work => work.WaitAsync(Minute),
        ["CancelAfter"] = async work =>
        {
            using var source = new CancellationTokenSource();
            source.CancelAfter(Minute);
            await work.WaitAsync(source.Token);
        },
        ["linked timeout"] = async work =>
        {
            using var timeout = new CancellationTokenSource(Minute);
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token);
            await work.WaitAsync(linked.Token);
        },
        ["PeriodicTimer"] = async work =>
        {
            using var timer = new PeriodicTimer(Minute);
            await Task.WhenAny(work, WaitAsync());

            async Task WaitAsync() => await timer.WaitForNextTickAsync();
        },
        ["Timer"] = async work =>
        {
            using var timer = new Timer(static _ => { }, null, Minute, Timeout.InfiniteTimeSpan);
            await work;
        },
        ["Timers.Timer"] = async work =>
        {
            using var timer = new System.Timers.Timer(Minute) { AutoReset = false, Enabled = true };
            await work;
        },
        ["TimeProvider"] = async work =>
        {
            using var timer = TimeProvider.System.CreateTimer(static _ => { }, null, Minute, Timeout.InfiniteTimeSpan);
            await work;
        },
    };

    public static TheoryData<string> Deterministic => [.. Primitives.Deterministic.Keys];

    public static TheoryData<string> Escaping => [.. Primitives.Escaping.Keys];

    public static TheoryData<string> Timers => [.. Timeouts.Keys];

    [Theory, MemberData(nameof(Deterministic))]
    public async Task A_primitive_that_stays_on_the_scheduler_wins_its_race(string name) =>
        Assert.Equal("signalled", await Uncached(wf => Primitives.RaceAsync(wf, Primitives.Deterministic[name])).FinishAsync());

    [Theory, MemberData(nameof(Escaping))]
    public async Task An_escape_blocks_every_attempt_before_its_decision_is_stored(string name)
    {
        var run = Uncached(wf => Primitives.RaceAsync(wf, Primitives.Escaping[name]));

        for (var attempt = 0; attempt < 20; attempt++) Assert.Matches("^NOT_DETERMINISTIC|too busy", await run.FinishAsync());
        run.Deploy(static wf => Primitives.RaceAsync(wf, Primitives.Deterministic["awaited semaphore"]));

        Assert.Equal("signalled", await run.FinishAsync());
    }

    [Theory, MemberData(nameof(Timers))]
    public async Task A_new_system_timer_blocks_the_run_before_its_decision_is_stored(string name)
    {
        var run = Uncached(wf => Timeouts[name](TickAsync(wf, 1)));

        Assert.StartsWith("NOT_DETERMINISTIC: The method started a system timer", await run.FinishAsync());
        Assert.Empty(run.Journal);
    }

    [Theory, MemberData(nameof(Timers))]
    public async Task A_stored_timer_that_should_have_fired_blocks_the_run_until_it_is_removed(string name)
    {
        var run = Uncached(wf => Timeouts[name](TickAsync(wf, Ticks))).StartUnchecked();

        Assert.StartsWith("NOT_DETERMINISTIC: A system timer", await run.FinishAsync());
        Assert.Equal(60, run.Journal.Count);
        run.Deploy(static wf => wf.Since(2) ? Task.WhenAny(TickAsync(wf, Ticks), wf.DelayAsync(Minute)) : TickAsync(wf, Ticks));

        Assert.Equal("", await run.FinishAsync());
    }

    [Theory, MemberData(nameof(Timers))]
    public async Task A_stored_timer_that_rightly_lost_its_race_is_harmless(string name)
    {
        var run = Uncached(async wf =>
        {
            await Timeouts[name](TickAsync(wf, 2));
            await TickAsync(wf, Ticks);
        }).StartUnchecked();

        Assert.Equal("", await run.FinishAsync());
    }

    [Fact]
    public async Task A_contended_lock_inside_WaitAsync_is_not_a_blocking_wait()
    {
        var run = Uncached(static wf => TickAsync(wf, 2).WaitAsync(Minute, new ContendedTime())).StartUnchecked();

        Assert.Equal("", await run.FinishAsync());
    }

    [Fact]
    public async Task A_run_with_an_overdue_timer_can_be_cancelled()
    {
        var run = Uncached(static wf => TickAsync(wf, Ticks).WaitAsync(Minute)).StartUnchecked();
        await run.FinishAsync();

        await run.DecideAsync([PlayedRun.Cancel]);

        Assert.Equal("Cancelled", await run.FinishAsync());
    }

    [Fact]
    public async Task Waking_a_background_service_of_the_application_is_not_an_escape()
    {
        var lines = Channel.CreateUnbounded<int>();
        var service = Task.Run(async () => await lines.Reader.ReadAllAsync().CountAsync());
        var run = new PlayedRun(wf => wf.ForEachAsync(Enumerable.Range(0, 50), 1, line =>
        {
            lines.Writer.TryWrite(line);
            return TickAsync(wf, 1);
        }));

        Assert.Equal("", await run.FinishAsync());
        lines.Writer.Complete();
        Assert.Equal(50, await service);
    }

    [Theory, InlineData(0), InlineData(60_000)]
    public async Task Rescheduling_a_timer_of_the_application_is_not_an_escape(int dueMs)
    {
        using var flush = new Timer(static _ => { });
        var run = Uncached(wf =>
        {
            flush.Change(dueMs, Timeout.Infinite);
            return TickAsync(wf, Ticks);
        });

        Assert.Equal("", await run.FinishAsync());
    }

    [Fact]
    public async Task The_switch_turns_the_listener_off_unless_runtime_async_requires_it()
    {
        const string Switch = "Swim.Workflows.DisableEscapeTracking";
        // The shared listener starts first, so that other tests are unaffected.
        Assert.True(await RuntimeEventListener.TryStartAsync());

        AppContext.SetSwitch(Switch, true);
        var listens = (RuntimeEventListener.ShouldListen(isRequired: false), RuntimeEventListener.ShouldListen(isRequired: true));
        AppContext.SetSwitch(Switch, false);

        Assert.Equal((false, true), listens);
    }

    [Theory, InlineData(true), InlineData(false), Trait("Speed", "Long")]
    public async Task A_parallel_loop_either_stays_on_the_thread_or_blocks(bool isQuery)
    {
        var run = Uncached(_ =>
        {
            var sum = isQuery ? Enumerable.Range(0, 10).AsParallel().Sum() : 0;
            if (!isQuery) Parallel.For(0, 10, number => Interlocked.Add(ref sum, number));
            return Task.FromResult($"{sum}");
        });

        Assert.Matches("^(45$|NOT_DETERMINISTIC|WORKFLOW_STUCK)", await run.FinishAsync());
    }

    private static PlayedRun Uncached(Func<WorkflowContext, Task> body) => new(body) { Worker = PlayedRun.NewWorker(new InstanceCache(0)) };

    private static async Task TickAsync(WorkflowContext wf, int count)
    {
        for (var tick = 0; tick < count; tick++) await wf.DelayAsync(TimeSpan.FromSeconds(1));
    }

    /// <summary>Waits briefly whenever it creates a timer, as the runtime does while another thread uses the timer queue.</summary>
    private sealed class ContendedTime : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            using var taken = new ManualResetEvent(false);
            taken.WaitOne(1);
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
