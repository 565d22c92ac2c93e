namespace Swim.Core.Primitives;

/// <summary>
/// The time of one input to the core. The host reads its clocks once and passes this value in, because the core must be deterministic and
/// has no clock of its own.
/// </summary>
/// <param name="Ticks">
/// Monotonic time in units of 100 ns since an arbitrary starting point. It never decreases. Timers and timeouts use only this value.
/// </param>
/// <param name="WallMs">Wall-clock time in milliseconds since 1970-01-01 UTC. It can jump, and is meant for timestamps and dates.</param>
internal readonly record struct Now(long Ticks, long WallMs)
{
    /// <summary>
    /// How far the machine's wall clock has stepped ahead of <see cref="WallMs"/>, which doesn't follow such a step automatically. It is 0
    /// if there is no step.
    /// </summary>
    public long SteppedMs { get; init; }

    /// <summary>How far the machine's wall clock has been set back behind <see cref="WallMs"/>, or 0 if it hasn't.</summary>
    internal long SetBackMs { get; init; }

    /// <summary>
    /// How far the machine's wall clock is ahead of <see cref="WallMs"/> (or behind, if negative), if that is too little to count as a
    /// step. Otherwise 0.
    /// </summary>
    internal long DriftMs { get; init; }

    /// <summary>The number of ticks in a millisecond.</summary>
    public const long TicksPerMs = TimeSpan.TicksPerMillisecond;

    /// <summary>Returns the monotonic time that is <paramref name="delay"/> from now.</summary>
    public long After(TimeSpan delay) => Ticks + delay.Ticks;

    /// <summary>Returns the monotonic time that has elapsed since <paramref name="ticks"/>.</summary>
    public TimeSpan Since(long ticks) => new(Ticks - ticks);
}
