namespace Swim.Client.Handlers;

/// <summary>
/// Adds thread pool threads while handlers block the existing ones. Heartbeats, sockets and timers all need the pool, which by itself adds
/// only one or two threads per second. While attempts run, a monitor thread detects starvation and temporarily raises the pool's minimum.
/// </summary>
/// <remarks>A custom task scheduler wouldn't help, because a handler leaves it at its first <c>ConfigureAwait(false)</c>.</remarks>
internal static class ThreadReserve
{
    // An attempt can block several threads, because its handler may also wait for work that it has started.
    private const int ThreadsPerAttempt = 4;
    private const int IncrementMin = 8;
    private const int IdleChecksMax = 100;

    // Threads that each complete more work items than this between two checks are busy, not blocked. More threads wouldn't help.
    private const int ItemsOfBusyThread = 10;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);
    private static readonly Lock Gate = new();

    private static int _attempts;
    private static bool _isWatching;
    private static volatile bool _isProbeWaiting;

    // The application's own minimum thread count, and the value that this class has raised it to. It is null while the minimum isn't
    // raised.
    private static (int Original, int Raised)? _minimum;

    /// <summary>Records that an attempt has started, and starts the monitor thread if necessary.</summary>
    public static void Enter()
    {
        lock (Gate)
        {
            _attempts++;
            if (_isWatching) return;
            new Thread(Watch) { IsBackground = true, Name = "Swim thread reserve" }.UnsafeStart();
            _isWatching = true;
        }
    }

    /// <summary>Records that an attempt's handler has returned.</summary>
    public static void Leave()
    {
        lock (Gate) _attempts--;
    }

    private static void Watch()
    {
        try
        {
            WatchUntilIdle();
        }
        catch (OutOfMemoryException)
        {
            // The next attempt starts another thread.
            _isProbeWaiting = false;
            Volatile.Write(ref _isWatching, false);
        }
    }

    private static void WatchUntilIdle()
    {
        for (var idleChecks = 0; ;)
        {
            var completed = ThreadPool.CompletedWorkItemCount;
            var paused = GC.GetTotalPauseDuration();
            Probe();
            Thread.Sleep(CheckInterval);
            var isStarved = _isProbeWaiting && ThreadPool.CompletedWorkItemCount - completed < ItemsOfBusyThread * ThreadPool.ThreadCount;
            // A full heap also stalls the pool, with one garbage collection after another. Starting a thread then can abort the process.
            isStarved &= GC.GetTotalPauseDuration() - paused < CheckInterval / 2;
            lock (Gate)
            {
                Adjust(isStarved);
                idleChecks = _attempts == 0 ? idleChecks + 1 : 0;
                _isWatching = idleChecks < IdleChecksMax;
                if (!_isWatching) return;
            }
        }
    }

    /// <summary>
    /// Queues a work item that clears <c>_isProbeWaiting</c>. If the flag is still set at the next check, the pool may be starved.
    /// </summary>
    private static void Probe()
    {
        if (_isProbeWaiting) return;
        _isProbeWaiting = true;
        ThreadPool.UnsafeQueueUserWorkItem(static _ => _isProbeWaiting = false, null);
    }

    // Raising the minimum works because the pool starts threads without delay until it has that many.
    private static void Adjust(bool isStarved)
    {
        ThreadPool.GetMinThreads(out var current, out var ioThreads);
        ThreadPool.GetMaxThreads(out var maximum, out _);
        var original = _minimum is { } saved && saved.Raised == current ? saved.Original : current;
        var threads = ThreadPool.ThreadCount;
        var wanted = isStarved ? Math.Max(current, threads + Math.Max(IncrementMin, threads / 2)) : current;
        // The minimum falls again as handlers return.
        var allowed = _attempts == 0 ? original : original + IncrementMin + (ThreadsPerAttempt * _attempts);
        var next = Math.Min(wanted, Math.Min(allowed, maximum));
        if (next == current || ThreadPool.SetMinThreads(next, ioThreads)) _minimum = next == original ? null : (original, next);
    }
}
