using System.Runtime.CompilerServices;

namespace Swim.Client.Handlers;

/// <summary>
/// Runs each synchronous handler on a thread outside the thread pool, and never makes one handler wait for another. Starting a thread costs
/// about as much as a whole job, so an idle thread waits <paramref name="idleTime"/> for the next handler before it exits.
/// </summary>
internal sealed class HandlerThreadScheduler(TimeSpan idleTime) : TaskScheduler
{
    // The tasks that idle threads are about to take. It never holds more tasks than there are idle threads.
    private readonly Queue<Task> _handedOver = new();
    private int _idleThreads;

    // True from a pulse until an idle thread has woken up.
    private bool _isWaking;

    public static HandlerThreadScheduler Shared { get; } = new(TimeSpan.FromSeconds(1));

    public Task<T> RunAsync<T>(Func<T> handler) =>
        Task.Factory.StartNew(handler, CancellationToken.None, TaskCreationOptions.HideScheduler, this);

    protected override void QueueTask(Task task)
    {
        lock (_handedOver)
        {
            if (_handedOver.Count < _idleThreads)
            {
                _handedOver.Enqueue(task);
                WakeThread();
                return;
            }
        }

        new Thread(RunThread) { IsBackground = true, Name = "Swim handler" }.UnsafeStart(new StrongBox<Task?>(task));
    }

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    protected override IEnumerable<Task>? GetScheduledTasks() => null;

    private void RunThread(object? first)
    {
        try
        {
            while (TryRunNext((StrongBox<Task?>)first!)) continue;
        }
        catch (OutOfMemoryException)
        {
            // Even recording a handler's exception needs memory. Such an attempt times out, which is better than ending the process.
        }
    }

    // A finished task refers to the handler's result, which may be large. This is a separate method, and it empties the box, so that no
    // stack frame keeps that result alive while the thread waits or runs other handlers.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private bool TryRunNext(StrongBox<Task?> first)
    {
        if ((Interlocked.Exchange(ref first.Value, null) ?? TakeNext()) is not { } task) return false;
        TryExecuteTask(task);
        // The thread exits if a handler has changed its priority or made it a foreground thread, so that the next handler isn't affected.
        return Thread.CurrentThread is { IsBackground: true, Priority: ThreadPriority.Normal };
    }

    private Task? TakeNext()
    {
        try
        {
            return WaitForNext();
        }
        catch (ThreadInterruptedException)
        {
            // The interrupt was meant for a handler that has already returned. Try again, because a task may have been queued for this
            // thread.
            return TakeNext();
        }
    }

    private Task? WaitForNext()
    {
        lock (_handedOver)
        {
            _idleThreads++;
            try
            {
                while (_handedOver.Count == 0)
                {
                    if (!Sleep()) break;
                }

                return _handedOver.TryDequeue(out var task) ? task : null;
            }
            finally
            {
                _idleThreads--;
                if (_handedOver.Count > 0) WakeThread();
            }
        }
    }

    private bool Sleep()
    {
        try
        {
            return Monitor.Wait(_handedOver, idleTime);
        }
        finally
        {
            _isWaking = false;
        }
    }

    // Waking a thread costs more than a short handler. So only one thread is woken at a time, and it wakes the next one before it runs its
    // handler. Meanwhile, threads that finish take the waiting tasks.
    private void WakeThread()
    {
        if (_isWaking || _idleThreads == 0) return;
        _isWaking = true;
        Monitor.Pulse(_handedOver);
    }
}
