namespace Swim.Node.Calls;

/// <summary>Specifies how urgently other calls need the memory that a call holds.</summary>
internal enum MemoryDemand
{
    None,
    Needed,
    Urgent,
}

/// <summary>
/// Tracks how fast a client sends a large request or reads a large response, to decide when to abort the call. It counts timer ticks
/// instead of elapsed time, so that a pause of this process isn't blamed on the client.
/// </summary>
/// <param name="IdleTime">The time since the client last made progress.</param>
/// <param name="Lag">How far the client is behind the minimum rate. Being fast earlier earns it no credit.</param>
internal readonly record struct ClientPace(TimeSpan IdleTime, TimeSpan Lag)
{
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);

    private const double BytesPerSecondMin = 64 << 10;

    private static readonly TimeSpan IdleTimeMax = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan LagMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan UrgentLagMax = TimeSpan.FromSeconds(1);

    public ClientPace AfterTick() => new(IdleTime + Tick, Clamp(Lag + Tick));

    public ClientPace AfterProgress(long bytes) => new(TimeSpan.Zero, Clamp(Lag - TimeSpan.FromSeconds(bytes / BytesPerSecondMin)));

    /// <summary>
    /// Returns true if the call should be aborted. A slow client is tolerated until other calls need the memory, unless it stops
    /// completely.
    /// </summary>
    public bool IsTooSlow(MemoryDemand demand) =>
        demand == MemoryDemand.None ? IdleTime >= IdleTimeMax : Lag >= (demand == MemoryDemand.Urgent ? UrgentLagMax : LagMax);

    private static TimeSpan Clamp(TimeSpan lag) => new(Math.Clamp(lag.Ticks, 0, LagMax.Ticks));
}
