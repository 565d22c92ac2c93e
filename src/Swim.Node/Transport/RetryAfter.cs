using Swim.Core.Workflows;

namespace Swim.Node.Transport;

/// <summary>The pause that an answer asks for in its Retry-After header.</summary>
internal static class RetryAfter
{
    /// <summary>Null without such a header; at most the longest pause between attempts.</summary>
    public static TimeSpan? Of(HttpResponseMessage response)
    {
        var header = response.Headers.RetryAfter;
        if ((header?.Delta ?? (header?.Date - DateTimeOffset.UtcNow)) is not { } wait) return null;
        return TimeSpan.FromTicks(Math.Clamp(wait.Ticks, 0, WorkflowLimits.BackoffMax.Ticks));
    }
}
