using System.Globalization;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Simulation.Nodes;

/// <summary>
/// The configuration of a simulated node. It is derived from the run's seed and the node's index, and is kept across restarts.
/// </summary>
/// <param name="Index">The node's index in the cluster.</param>
/// <param name="Id">The node's ID.</param>
/// <param name="Meta">The metadata that the node announces to other members.</param>
/// <param name="Seeds">The addresses that the node contacts to join the cluster.</param>
/// <param name="ClusterId">The ID of the cluster that the node belongs to.</param>
/// <param name="WallSkew">The fixed error of the node's wall clock.</param>
/// <param name="SyncMin">The minimum duration of a disk sync.</param>
/// <param name="SyncMax">The maximum duration of a disk sync.</param>
internal sealed record NodeSetup(
    int Index, NodeId Id, MemberMeta Meta, IReadOnlyList<string> Seeds, ulong ClusterId, TimeSpan WallSkew, TimeSpan SyncMin,
    TimeSpan SyncMax)
{
    /// <summary>The cluster ID that all nodes of a run use.</summary>
    public static readonly ulong Cluster = StableHash.Of("simulated");

    /// <summary>The number of nodes, starting at index 0, that serve as seeds for the others.</summary>
    public const int SeedNodes = 3;

    /// <summary>The DNS name that simulated Kubernetes pods use as their only seed.</summary>
    public const string SeedName = "pods:7400";

    private const int GrpcPort = 7400;
    private static readonly TimeSpan SkewMax = TimeSpan.FromMilliseconds(50);

    /// <summary>The value for <see cref="MembershipSetup.InitialMembers"/>.</summary>
    public int InitialMembers { get; init; }

    /// <summary>The settings with which the node raises the cluster's language level. The default is that of a real node.</summary>
    public LevelRaising? LevelRaising { get; init; } = new() { FoundingDelay = Seeds.Count > 0 ? LevelRaising.DiscoveryDelay : default };

    /// <summary>
    /// Generates the random configuration of node <paramref name="index"/> in a cluster of <paramref name="nodes"/> nodes.
    /// </summary>
    public static NodeSetup Generate(ulong runSeed, int index, int nodes)
    {
        var prng = new Prng(StableHash.Of(runSeed, (ulong)index, seed: 1));

        // The low bit is set because an ID of 0 means no node.
        var id = new NodeId(prng.NextUInt64() | 1);
        var zone = nodes < 6 ? "" : $"zone-{index % 3}";

        // The arguments after the three ports are the zone and the number of task slots, which is from 2 to 8.
        var meta =
            new MemberMeta($"n{index}", HostOf(index), GrpcPort, 7401, 7402, zone, 2 + prng.Next(7)) { Level = ClusterVersion.Latest };
        var seeds = Enumerable.Range(0, Math.Min(SeedNodes, nodes)).Where(seed => seed != index || nodes == 1)
            .Select(AddressOf).ToArray();
        var syncMax = prng.Chance(100) ? TimeSpan.FromMilliseconds(20) : TimeSpan.FromMilliseconds(2);
        return new NodeSetup(
            index, id, meta, nodes == 1 ? [] : seeds, Cluster, prng.Between(-SkewMax, SkewMax), TimeSpan.FromMilliseconds(0.1), syncMax);
    }

    /// <summary>Returns the address that other nodes use for this node as a seed.</summary>
    public static string AddressOf(int index) => $"{HostOf(index)}:{GrpcPort}";

    /// <summary>Returns the index that an address encodes, or -1 if it isn't the address of a simulated node.</summary>
    public static int IndexOf(string address)
    {
        var parts = address.Split(':')[0].Split('.');
        return parts.Length == 4
            && int.TryParse(parts[2], NumberStyles.None, CultureInfo.InvariantCulture, out var high)
            && int.TryParse(parts[3], NumberStyles.None, CultureInfo.InvariantCulture, out var low)
            ? (high * 256) + low
            : -1;
    }

    private static string HostOf(int index) => string.Create(CultureInfo.InvariantCulture, $"10.0.{index / 256}.{index % 256}");
}
