using Swim.Client.Workflows.Escapes;
using Swim.Node.Hosting;

namespace Swim.Application.Tests.Limits;

/// <summary>Fills the heap completely while the thread pool runs work that allocates nothing, and escape tracking listens to it.</summary>
internal sealed class FullHeapPool : IThreadPoolWorkItem
{
    public const string Load = "full-heap-pool";
    public const string ReserveLoad = "full-heap-reserve";

    private object? _held;
    private volatile int _runs;

    public static void Run()
    {
        // A thread that starts on a full heap aborts any process.
        Assert.True(ThreadPool.SetMinThreads(1, 1) && ThreadPool.SetMaxThreads(1, 1));
        Assert.True(RuntimeEvents.TryStartAsync().AsTask().Result);
        var work = new FullHeapPool();
        work.Execute();
        work.AwaitRuns(1_000);
        foreach (var length in (ReadOnlySpan<int>)[10_000, 100, 1]) work.FillHeap(length);
        work.AwaitRuns(5);
        work._held = null;
    }

    public static void RunWithReserve()
    {
        var work = new FullHeapPool();
        HeapReserve.Replenish();
        for (var failure = 0; failure < 4; failure++)
        {
            work.FillHeap(1_000);
            // This fits only because a part of the reserve was freed.
            work._held = new[] { work._held, new byte[50_000] };
        }

        work._held = null;
    }

    public void Execute()
    {
        Thread.Sleep(1);
        _runs++;
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    private void AwaitRuns(int count)
    {
        var target = _runs + count;
        while (_runs < target) Thread.Sleep(1);
    }

    private void FillHeap(int arrayLength)
    {
        try
        {
            for (var count = 0; count < int.MaxValue; count++)
            {
                var link = new object?[arrayLength];
                link[0] = _held;
                _held = link;
            }
        }
        catch (OutOfMemoryException)
        {
            // No array of this length fits anymore.
        }
    }
}
