namespace Swim.Client;

/// <summary>
/// Calculates retry delays with exponential backoff and jitter. The delay doubles from <c>Min</c> to <c>Max</c>, and half of each delay is
/// random.
/// </summary>
internal readonly record struct Backoff(TimeSpan Min, TimeSpan Max)
{
    /// <summary>
    /// Returns the delay after a number of consecutive <paramref name="failures"/>, from 1. <paramref name="sample"/> is a random number
    /// from 0 to below 1.
    /// </summary>
    public TimeSpan After(int failures, double sample)
    {
        // The exponent is capped. Fifty doublings of a single tick already exceed the longest delay that the options allow.
        var full = Math.Min(Max.Ticks, Min.Ticks * Math.Pow(2, Math.Min(failures - 1, 50)));
        return TimeSpan.FromTicks((long)((full / 2) + (full / 2 * sample)));
    }

    /// <summary>
    /// Returns a random delay for the number of consecutive failures, or the delay that the server requested if that is longer.
    /// </summary>
    public TimeSpan After(int failures, TimeSpan requested)
    {
        var pause = After(failures, Random.Shared.NextDouble());
        return requested > pause ? requested : pause;
    }
}
