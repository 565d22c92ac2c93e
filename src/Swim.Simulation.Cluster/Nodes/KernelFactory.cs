using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;

namespace Swim.Simulation.Nodes;

/// <summary>Creates the two production state machines of a simulated node, in the same way as a real node does.</summary>
internal static class KernelFactory
{
    /// <summary>Creates the core that stores and plans workflows.</summary>
    public static ReplicaCore CreateReplica(ReplicaSettings settings, SimWorld world, Prng prng, ArchiveCopies copies) =>
        world.Archiving is null ? new ReplicaCore(settings, prng) : new ReplicaCore(settings, prng, copies.WithArchivedCells);

    /// <summary>Creates the settings for <c>ReplicaCore</c>, including the scenario's overrides.</summary>
    public static ReplicaSettings CreateSettings(NodeSetup setup, SimWorld world, IEnumerable<NodeId> knownMembers) =>
        world.Settings(SettingsOf(setup, world) with { KnownMembers = [.. knownMembers] });

    private static ReplicaSettings SettingsOf(NodeSetup setup, SimWorld world) => new(setup.Id, setup.ClusterId, world.Replicas)
    {
        // The settings named `Forgetting` and `Sealing` control retention and archiving.
        Forgetting = world.Retention,
        Sealing = world.Archiving,
        Aging = SimWorld.Aging,
        WritersLimit = world.WritersLimit,
        Level = setup.Meta.Level,
        LevelRaising = setup.LevelRaising,
        SettlesEarly = setup.InitialMembers > 0,
    };

    /// <summary>Creates the core that manages the node's slots and runs attempts.</summary>
    public static SchedulerCore CreateScheduler(NodeSetup setup) => new(setup.Meta.Slots);
}
