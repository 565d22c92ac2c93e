using Swim.Core.Execution;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Simulation.Nodes;

/// <summary>Builds the two cores of a life as the real node does.</summary>
internal static class KernelFactory
{
    /// <summary>The state core.</summary>
    public static ReplicaCore Replica(NodeSetup setup, SimWorld world, IEnumerable<NodeId> known, Prng prng, PackCopies copies)
    {
        var settings = world.Settings(SettingsOf(setup, world) with { KnownMembers = [.. known] });
        return world.Sealing is null ? new ReplicaCore(settings, prng) : new ReplicaCore(settings, prng, copies.WithPacks);
    }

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
