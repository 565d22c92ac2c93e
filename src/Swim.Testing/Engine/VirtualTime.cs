namespace Swim.Testing.Engine;

/// <summary>
/// The clock of a simulated cluster, for any thread. Its timers are real ones: virtual time stands still while a handler runs, so a handler
/// that waited for it would wait for ever.
/// </summary>
internal sealed class VirtualTime(DateTimeOffset start) : TimeProvider
{
    private long _ticks;

    /// <summary>Since the start.</summary>
    public TimeSpan Elapsed
    {
        get => new(Volatile.Read(ref _ticks));
        set => Volatile.Write(ref _ticks, value.Ticks);
    }

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override DateTimeOffset GetUtcNow() => start.ToUniversalTime() + Elapsed;

    public override long GetTimestamp() => Elapsed.Ticks;
}
