using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Node.Hosting;
using Xunit;

namespace Swim.Node.Tests.Hosting;

public sealed class InputLoopTests
{
    [Fact]
    public async Task A_timer_that_is_always_due_keeps_no_input_out()
    {
        var served = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        var (ticks, self) = (0, default(InputLoop));
        using var loop = self = new InputLoop("test", 8, ThreadPriority.Normal, (now, timer) =>
        {
            if (++ticks < 1_000_000) self!.SetTimer(timer, now.Ticks);
        }, served.SetException);
        loop.Post(now => loop.SetTimer(default, now.Ticks));
        loop.Post(_ => served.SetResult(ticks));
        loop.Start();
        Assert.InRange(await served.Task.WaitAsync(TimeSpan.FromMinutes(1)), 0, 500_000);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task What_is_in_hand_is_blamed_for_an_exception_unless_the_disk_has_failed(bool isOfDisk)
    {
        var ended = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
        var isBlamed = false;
        using var loop = new InputLoop("test", 8, ThreadPriority.Normal, static (_, _) => { }, ended.SetResult);
        loop.OnThrowing = () => isBlamed = true;
        loop.Post(_ => throw (isOfDisk ? new DiskException("damaged") : new InvalidOperationException()));

        loop.Start();
        await ended.Task.WaitAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(!isOfDisk, isBlamed);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Calls_return_null_when_the_loop_fails_or_is_disposed(bool fails)
    {
        using var loop = new InputLoop("test", 8, ThreadPriority.Normal, static (_, _) => { }, static _ => { });
        Task<string?>[] queued =
            [loop.CallAsync<string>(static _ => throw new InvalidOperationException()), loop.TryCallAsync(static _ => "served")];

        if (fails) loop.Start();
        else loop.Dispose();

        Assert.All(await Task.WhenAll(queued).WaitAsync(TimeSpan.FromMinutes(1)), Assert.Null);
        Assert.Null(await loop.CallAsync(static _ => "served").WaitAsync(TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task A_coalesced_timer_is_served_once_however_often_it_is_due()
    {
        var served = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        var (often, last, calls) = (new NodeTimer(2, 0, 0), new NodeTimer(1, 0, 0), 0);
        using var loop = new InputLoop("test", 8, ThreadPriority.Normal, OnTimer, served.SetException) { CoalescedTimer = often };
        loop.Post(now => Array.ForEach([often, often, often, last], timer => loop.SetTimer(timer, now.Ticks)));

        loop.Start();

        Assert.Equal(1, await served.Task.WaitAsync(TimeSpan.FromMinutes(1)));

        void OnTimer(Now now, NodeTimer timer)
        {
            if (timer == last) served.SetResult(calls);
            calls++;
        }
    }

    [Fact]
    public async Task A_failed_cleanup_after_the_application_has_filled_the_heap_blames_no_workflow()
    {
        var ended = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
        var isBlamed = false;
        using var loop = new InputLoop("test", 8, ThreadPriority.Normal, static (_, _) => { }, ended.SetResult) { IsInApplication = true };
        loop.OnThrowing = () => isBlamed = true;
        loop.Post(static _ =>
        {
            try
            {
                throw new InsufficientMemoryException();
            }
            finally
            {
                new Stack<int>().Pop();
            }
        });

        loop.Start();

        Assert.IsType<InvalidOperationException>(await ended.Task.WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.False(isBlamed);
    }

    [Fact]
    public async Task Inputs_that_are_posted_together_arrive_together()
    {
        var waiting = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var loop = new InputLoop("test", 8, ThreadPriority.Normal, static (_, _) => { }, waiting.SetException);
        loop.Start();

        loop.PostTogether(() =>
        {
            loop.Post(_ => waiting.SetResult(loop.QueueLength));
            Thread.Sleep(20);
            loop.Post(static _ => { });
        });

        Assert.Equal(1, await waiting.Task.WaitAsync(TimeSpan.FromMinutes(1)));
    }
}
