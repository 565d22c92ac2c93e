using System.Runtime.CompilerServices;
using Swim.Client.Handlers;

namespace Swim.Application.Tests.Handlers;

public sealed class HandlerThreadSchedulerTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData(1)]
    [InlineData(120_000)]
    public async Task No_handler_waits_for_another(int idleMs)
    {
        var threads = new HandlerThreadScheduler(TimeSpan.FromMilliseconds(idleMs));
        for (var count = 1; count <= 20; count++)
        {
            using var all = new Barrier(count);
            var met = await Task.WhenAll(Enumerable.Range(0, count).Select(_ => threads.RunAsync(() => all.SignalAndWait(Patience))));
            Assert.All(met, Assert.True);
        }
    }

    [Fact]
    public async Task A_thread_is_used_again_without_the_values_of_its_last_handler()
    {
        var threads = new HandlerThreadScheduler(TimeSpan.FromSeconds(1));
        var ambient = new AsyncLocal<string> { Value = "caller" };
        var used = new HashSet<Thread>();

        while (used.Add(await threads.RunAsync(Handle))) Assert.InRange(used.Count, 1, 1_000);

        Thread Handle()
        {
            Assert.Equal(("caller", TaskScheduler.Default), (ambient.Value, TaskScheduler.Current));
            ambient.Value = "handler";
            return Thread.CurrentThread;
        }
    }

    [Fact]
    public void An_idle_thread_keeps_no_result_alive()
    {
        var result = RunOne(new HandlerThreadScheduler(4 * Patience));

        Assert.True(SpinWait.SpinUntil(IsCollected, Patience));

        bool IsCollected()
        {
            GC.Collect();
            return !result.IsAlive;
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference RunOne(HandlerThreadScheduler threads) => new(threads.RunAsync(static () => new object()).Result);
}
