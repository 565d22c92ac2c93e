namespace Swim.Client;

/// <summary>
/// Tracks the time that remains for one client call across all its tries. It uses a monotonic clock, because the time of day can jump.
/// </summary>
internal readonly struct CallBudget(TimeSpan total, TimeProvider clock)
{
    private readonly long _startedAt = clock.GetTimestamp();

    /// <summary>Gets the remaining time, which is never negative.</summary>
    public TimeSpan Remaining => clock.GetElapsedTime(_startedAt) is var elapsed && elapsed < total ? total - elapsed : TimeSpan.Zero;

    /// <summary>Returns the deadline for a try that may take <paramref name="limit"/>, but no longer than the remaining time.</summary>
    public DateTime DeadlineWithin(TimeSpan limit) => DateTime.UtcNow + (limit < Remaining ? limit : Remaining);
}
