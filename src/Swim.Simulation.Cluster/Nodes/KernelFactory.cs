using Swim.Core.Execution;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Simulation.Nodes;

/// <summary>Builds the two cores of a life as the real node does.</summary>
internal static class KernelFactory
{
    /// <summary>The state core.</summary>
    public static ReplicaCore Replica(ReplicaSettings settings, SimWorld world, Prng prng, PackCopies copies) =>
        world.Sealing is null ? new ReplicaCore(settings, prng) : new ReplicaCore(settings, prng, copies.WithPacks);

    /// <summary>The settings of the state core.</summary>
    public static ReplicaSettings Settings(NodeSetup setup, SimWorld world, IEnumerable<NodeId> known) =>
        world.Settings(SettingsOf(setup, world) with { KnownMembers = [.. known] });

    private static ReplicaSettings SettingsOf(NodeSetup setup, SimWorld world) => new(setup.Id, setup.ClusterId, world.Replicas)
    {
        Forgetting = world.Forgetting,
        Sealing = world.Sealing,
        Aging = SimWorld.Aging,
        WritersFull = world.WritersFull,
        Level = setup.Meta.Level,
        HastensSettling = setup.InitialMembers > 0,
    };

    /// <summary>The scheduling core.</summary>
    public static SchedulerCore Scheduler(NodeSetup setup) => new(setup.Meta.Slots);
}
