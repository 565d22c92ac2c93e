using System.Threading.RateLimiting;

namespace Swim.Node.Hosting;

/// <summary>Limits the number of concurrent <c>WatchWorkflow</c> streams on a node. This class is thread-safe.</summary>
internal sealed class WatchLimiter
{
    /// <summary>The maximum number of concurrent watches.</summary>
    public const int Max = 1_000;

    private readonly ConcurrencyLimiter _permits = CreateLimiter();

    /// <summary>The number of active watches.</summary>
    public int Count => Max - (int)_permits.GetStatistics()!.CurrentAvailablePermits;

    /// <summary>Returns a permit that is released when it is disposed, or null if the limit has been reached.</summary>
    public IDisposable? TryAcquire() => _permits.AttemptAcquire() is { IsAcquired: true } permit ? permit : null;

    // Without a queue, the limiter has nothing to dispose.
    private static ConcurrencyLimiter CreateLimiter() => new(new() { PermitLimit = Max });
}
