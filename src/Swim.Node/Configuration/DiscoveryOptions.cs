using Swim.Client;

namespace Swim.Node.Configuration;

/// <summary>Where a node looks for the other instances of its application, which runs in that host environment.</summary>
internal sealed record DiscoveryOptions(IMemberStore Store, string Environment)
{
    /// <summary>How often a member renews its entry. Only tests have another period.</summary>
    public TimeSpan Period { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How long a stop waits for the node to take itself off the list. Only tests wait longer.</summary>
    public TimeSpan FarewellTime { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How often a node reads the list until it has joined.</summary>
    public TimeSpan SearchPeriod => Period / 15;

    /// <summary>The pause after a failure of the store, and the longest that the application's start waits for the join.</summary>
    public TimeSpan Patience => Period / 3;

    /// <summary>An entry that is not renewed for so long is silent.</summary>
    public TimeSpan Silence => 3 * Period;

    public bool IsDevelopment => Environment.Equals("Development", StringComparison.OrdinalIgnoreCase);

    /// <summary>Only nodes of one scope see each other. As in the host, the case of the environment does not count.</summary>
    public string ScopeOf(string cluster) => $"{Store.Name}/{cluster}/{Environment.ToUpperInvariant()}";
}
