namespace Swim.Core.Replication;

/// <summary>The settings of <see cref="LevelRaiser"/>.</summary>
internal sealed record LevelRaising
{
    /// <summary>
    /// The founding delay of a node that can find other members, and may therefore be about to meet an older cluster. It is longer than a
    /// call to a seed can take.
    /// </summary>
    public static readonly TimeSpan DiscoveryDelay = TimeSpan.FromSeconds(5);

    /// <summary>The time for which a node of a new cluster waits before it raises the level. The default is zero.</summary>
    public TimeSpan FoundingDelay { get; init; }

    /// <summary>The running time after which the level of an existing cluster rises. Only tests and the simulator change it.</summary>
    public TimeSpan UpgradeDelay { get; init; } = TimeSpan.FromHours(168);

    /// <summary>The running time between two writes of the countdown, which is also the most that a restart loses of it.</summary>
    public TimeSpan Step { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>True unless the data directory was last used by a release with this node's language level.</summary>
    public bool IsFirstStartAtLevel { get; init; }
}
