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
                Monitor.Pulse(_handedOver);
                return;
            }
        }

        new Thread(RunThread) { IsBackground = true, Name = "Swim handler" }.UnsafeStart(task);
    }

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    protected override IEnumerable<Task>? GetScheduledTasks() => null;

    private void RunThread(object? first)
    {
        try
        {
            RunAll(first);
        }
        catch (OutOfMemoryException)
        {
            // Even recording a handler's exception needs memory. Such an attempt times out, which is better than ending the process.
        }
    }

    private void RunAll(object? first)
    {
        for (var task = (Task?)first; task is not null; task = TakeNext())
        {
            TryExecuteTask(task);
            // The thread exits if a handler has changed its priority or made it a foreground thread, so that the next handler isn't
            // affected.
            if (Thread.CurrentThread is not { IsBackground: true, Priority: ThreadPriority.Normal }) return;
        }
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
                    if (!Monitor.Wait(_handedOver, idleTime)) break;
                }

                return _handedOver.TryDequeue(out var task) ? task : null;
            }
            finally
            {
                _idleThreads--;
            }
        }
    }
}
