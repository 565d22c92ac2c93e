using Swim.Client;

namespace Swim.Node.Configuration;

/// <summary>
/// The options for discovery, through which a node finds the other instances of its application in a shared database table.
/// <c>Environment</c> is the name of the application's host environment, such as Production.
/// </summary>
internal sealed record DiscoveryOptions(IMemberStore Store, string Environment)
{
    /// <summary>The interval at which a member renews its entry. Only tests change it.</summary>
    public TimeSpan Period { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>The time that shutdown waits for the node to remove its entry. Only tests change it.</summary>
    public TimeSpan UnregisterTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The interval at which a node reads the table until it has joined.</summary>
    public TimeSpan SearchPeriod => Period / 15;

    /// <summary>
    /// The delay after a failure of the store. It is also the longest that startup waits for the node to join, and that a call waits for
    /// the node's entry to be flagged.
    /// </summary>
    public TimeSpan WaitTime => Period / 3;

    /// <summary>An entry that isn't renewed for this long counts as silent, which means that its node is probably down.</summary>
    public TimeSpan SilenceTimeout => 3 * Period;

    public bool IsDevelopment => Environment.Equals("Development", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Returns the key of the cluster's member list in the store. Only nodes with the same scope find each other. As in the .NET host, the
    /// environment's name is case-insensitive.
    /// </summary>
    public string ScopeOf(string cluster) => $"{Store.Name}/{cluster}/{Environment.ToUpperInvariant()}";
}
