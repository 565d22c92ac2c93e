using Swim.Client.Workflows.Escapes;

namespace Swim.Application.Tests.Limits;

/// <summary>Fills the heap completely while the thread pool runs work that allocates nothing, and escape tracking listens to it.</summary>
internal sealed class FullHeapPool : IThreadPoolWorkItem
{
    public const string Load = "full-heap-pool";

    private object? _held;
    private volatile int _runs;

    public static void Run()
    {
        // A thread that starts on a full heap aborts any process.
        Assert.True(ThreadPool.SetMinThreads(1, 1) && ThreadPool.SetMaxThreads(1, 1));
        Assert.True(RuntimeEventListener.TryStartAsync().AsTask().Result);
        var work = new FullHeapPool();
        work.Execute();
        work.AwaitRuns(1_000);
        foreach (var length in (ReadOnlySpan<int>)[10_000, 100, 1]) work.FillHeap(length);
        work.AwaitRuns(5);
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
        for (var waits = 0; _runs < target && waits < 120_000; waits++) Thread.Sleep(1);
        if (_runs < target) Environment.FailFast("The thread pool has stopped.");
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
