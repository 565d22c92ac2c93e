namespace Swim.Testing.Engine;

/// <summary>
/// The virtual clock of a test cluster as a <c>TimeProvider</c>, which any thread can read. Its timers use real time. Virtual time is
/// stopped while a handler runs, so a handler that waited for a virtual timer would wait forever.
/// </summary>
internal sealed class VirtualTime(DateTimeOffset start) : TimeProvider
{
    private long _ticks;

    /// <summary>The virtual time since the start of the test.</summary>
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
