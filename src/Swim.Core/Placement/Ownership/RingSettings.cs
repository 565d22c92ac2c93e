namespace Swim.Core.Ownership;

/// <summary>When the ring follows the members, and which members flap.</summary>
public sealed record RingSettings
{
    /// <summary>The ring follows the members once none came or went for so long: 500 ms. Zero: at once.</summary>
    public TimeSpan Quiet { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The ring follows them after so long even where they go on coming: 2 s.</summary>
    public TimeSpan WaitMax { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The ring follows them after so long even where others do not make the same: 10 s.</summary>
    public TimeSpan AloneAfter { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>A member that was taken for dead so often within <see cref="FlapWithin"/> flaps: 3 times.</summary>
    public int FlapFalls { get; init; } = 3;

    /// <summary>See <see cref="FlapFalls"/>: 10 minutes.</summary>
    public TimeSpan FlapWithin { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>It gets new work again so long after it was last taken for dead: 5 minutes.</summary>
    public TimeSpan FlapQuiet { get; init; } = TimeSpan.FromMinutes(5);
}
