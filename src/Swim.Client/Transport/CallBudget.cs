namespace Swim.Client;

/// <summary>
/// Tracks the time that remains for one client call across all its tries. It uses a monotonic clock, because the time of day can jump.
/// </summary>
internal readonly struct CallBudget(TimeSpan whole, TimeProvider clock)
{
    private readonly long _began = clock.GetTimestamp();

    /// <summary>Gets the remaining time, which is never negative.</summary>
    public TimeSpan Left => clock.GetElapsedTime(_began) is var gone && gone < whole ? whole - gone : TimeSpan.Zero;

    /// <summary>Returns the deadline for a try that may take <paramref name="most"/>, but no longer than the remaining time.</summary>
    public DateTime DeadlineWithin(TimeSpan most) => DateTime.UtcNow + (most < Left ? most : Left);
}
