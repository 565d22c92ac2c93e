using Swim.Core.Execution;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Simulation.Nodes;

/// <summary>Creates the two production state machines of a simulated node, in the same way as a real node does.</summary>
internal static class KernelFactory
{
    /// <summary>Creates the core that stores and plans workflows.</summary>
    public static ReplicaCore Replica(ReplicaSettings settings, SimWorld world, Prng prng, PackCopies copies) =>
        world.Sealing is null ? new ReplicaCore(settings, prng) : new ReplicaCore(settings, prng, copies.WithPacks);

    /// <summary>Creates the settings for <c>ReplicaCore</c>, including the scenario's overrides.</summary>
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

    /// <summary>Creates the core that manages the node's slots and runs attempts.</summary>
    public static SchedulerCore Scheduler(NodeSetup setup) => new(setup.Meta.Slots);
}
