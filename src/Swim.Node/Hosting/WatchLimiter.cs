namespace Swim.Node.Hosting;

/// <summary>Limits the number of concurrent <c>WatchWorkflow</c> streams on a node. This class is thread-safe.</summary>
internal sealed class WatchLimiter
{
    /// <summary>The maximum number of concurrent watches.</summary>
    public const int Max = 1_000;

    private int _count;

    /// <summary>The number of active watches.</summary>
    public int Count => Math.Min(Max, Volatile.Read(ref _count));

    /// <summary>Returns a permit that is released when it is disposed, or null if the limit has been reached.</summary>
    public IDisposable? TryAcquire()
    {
        if (Interlocked.Increment(ref _count) <= Max) return new WatchPermit(this);
        Interlocked.Decrement(ref _count);
        return null;
    }

    private sealed class WatchPermit(WatchLimiter limiter) : IDisposable
    {
        private int _isDisposed;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isDisposed, 1) == 0) Interlocked.Decrement(ref limiter._count);
        }
    }
}
