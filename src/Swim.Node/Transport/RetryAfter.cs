using Swim.Core.Workflows;

namespace Swim.Node.Transport;

/// <summary>Reads the delay that an HTTP response requests in its Retry-After header.</summary>
internal static class RetryAfter
{
    /// <summary>Returns the delay, limited to the longest retry delay of a task. Returns null if there is no such header.</summary>
    public static TimeSpan? Of(HttpResponseMessage response)
    {
        var header = response.Headers.RetryAfter;
        if ((header?.Delta ?? (header?.Date - DateTimeOffset.UtcNow)) is not { } wait) return null;
        return TimeSpan.FromTicks(Math.Clamp(wait.Ticks, 0, WorkflowLimits.BackoffMax.Ticks));
    }
}
