namespace Swim.Node.Hosting;

/// <summary>Limits the number of concurrent <c>WatchWorkflow</c> streams on a node. This class is thread-safe.</summary>
internal sealed class WatchPlaces
{
    /// <summary>The maximum number of concurrent watches.</summary>
    public const int Max = 1_000;

    private int _taken;

    /// <summary>The number of active watches.</summary>
    public int Taken => Math.Min(Max, Volatile.Read(ref _taken));

    /// <summary>Returns a permit that is released when it is disposed, or null if the limit has been reached.</summary>
    public IDisposable? Enter()
    {
        if (Interlocked.Increment(ref _taken) <= Max) return new Place(this);
        Interlocked.Decrement(ref _taken);
        return null;
    }

    private sealed class Place(WatchPlaces places) : IDisposable
    {
        private int _isLeft;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isLeft, 1) == 0) Interlocked.Decrement(ref places._taken);
        }
    }
}
