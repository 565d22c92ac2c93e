using System.Threading.RateLimiting;

namespace Swim.Node.Hosting;

/// <summary>Lends out so many bytes, to the oldest waiter first. Whoever asks for more than all gets all. Thread-safe.</summary>
#pragma warning disable CA1001 // The limiter holds nothing but memory.
internal sealed class ByteLimiter(long bytesMax)
#pragma warning restore CA1001
{
    private const int BytesPerPermit = 1_024;

    private readonly ConcurrencyLimiter _permits = new(new ConcurrencyLimiterOptions
    {
        PermitLimit = PermitsOf(bytesMax),
        QueueLimit = int.MaxValue,
        QueueProcessingOrder = QueueProcessingOrder.OldestFirst,
    });

    public RateLimitLease AttemptAcquire(long bytes) => _permits.AttemptAcquire(PermitsOf(Math.Min(bytes, bytesMax)));

    public ValueTask<RateLimitLease> AcquireAsync(long bytes, CancellationToken cancel) =>
        _permits.AcquireAsync(PermitsOf(Math.Min(bytes, bytesMax)), cancel);

    private static int PermitsOf(long bytes) => (int)Math.Clamp(bytes / BytesPerPermit, 1, int.MaxValue / 2);
}
