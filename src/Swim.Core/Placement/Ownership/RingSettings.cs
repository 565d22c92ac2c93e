namespace Swim.Core.Placement;

/// <summary>
/// Specifies how long changes to the hash ring are delayed, and when a member counts as flapping, which means that it repeatedly dies and
/// returns.
/// </summary>
internal sealed record RingSettings
{
    /// <summary>
    /// Gets the time without a member joining or leaving after which the ring is rebuilt. Zero rebuilds it immediately. The default is 500
    /// ms.
    /// </summary>
    public TimeSpan Quiet { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Gets the time after which the ring is rebuilt even if members keep joining or leaving. The default is 2 seconds.</summary>
    public TimeSpan WaitMax { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Gets the time after which the ring is rebuilt even if other nodes don't compute the same ring. The default is 10 seconds.
    /// </summary>
    public TimeSpan AloneAfter { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Gets the number of times that a member must be declared dead within <see cref="FlapWithin"/> to count as flapping. The default is 3.
    /// </summary>
    public int FlapFalls { get; init; } = 3;

    /// <summary>Gets the time window for <see cref="FlapFalls"/>. The default is 10 minutes.</summary>
    public TimeSpan FlapWithin { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Gets the time since a flapping member was last declared dead after which it gets new work again. The default is 5 minutes.
    /// </summary>
    public TimeSpan FlapQuiet { get; init; } = TimeSpan.FromMinutes(5);
}
