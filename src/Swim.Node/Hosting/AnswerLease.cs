using System.Threading.RateLimiting;

namespace Swim.Node.Hosting;

/// <summary>The room that one call has among the <see cref="LargeAnswers"/>. Thread-safe.</summary>
internal sealed class AnswerLease
{
    // A caller that is slow to read its answer keeps the others waiting for no longer.
    private static readonly TimeSpan Life = TimeSpan.FromSeconds(2);

    private RateLimitLease? _lease;

    public void Keep(RateLimitLease lease)
    {
        Interlocked.Exchange(ref _lease, lease)?.Dispose();
        _ = ExpireAsync(lease);
    }

    public void Release() => Interlocked.Exchange(ref _lease, null)?.Dispose();

    private async Task ExpireAsync(RateLimitLease lease)
    {
        await Task.Delay(Life).ConfigureAwait(false);
        if (Interlocked.CompareExchange(ref _lease, null, lease) == lease) lease.Dispose();
    }
}
