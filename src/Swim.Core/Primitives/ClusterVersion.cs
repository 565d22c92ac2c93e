namespace Swim.Core.Primitives;

/// <summary>
/// The one list of the versions that let nodes of consecutive releases share a cluster. Users know them as language levels. Each member
/// announces the highest that it supports, and nothing that needs a version is stored or sent until <c>ClusterLevel.IsActive</c> says so.
/// A new format gets a constant here, which is deleted once <see cref="Minimum"/> reaches it. See docs/internals/network-and-upgrades.md.
/// </summary>
internal static class ClusterVersion
{
    /// <summary>The version that every member supports and every cluster uses, whatever its data says.</summary>
    public const int Minimum = 6;

    /// <summary>The facts that release 0.8.0 has added to cells, log records and messages.</summary>
    public const int V7 = 7;

    /// <summary>The highest version that this release supports.</summary>
    public const int Latest = V7;

    /// <summary>The next version, which is used to test upgrades. Only nodes in tests and in the simulator support it.</summary>
    public const int Trial = Latest + 1;
}
