using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Checkers;
using Swim.Simulation.Everything;
using Swim.Simulation.Faults;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>
/// A run in three parts: start and faults, heal, and a time within which every promise for after the heal must come to hold.
/// </summary>
internal sealed record ScenarioPlan
{
    /// <summary>All nodes start within this time; some may be later by a fault.</summary>
    public TimeSpan StartWithin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>So many nodes, the first ones, which all others have as seeds, do not start until <see cref="HealAt"/>. Default none.</summary>
    public int SeedsMissing { get; init; }

    /// <summary>R on every node. Default 3.</summary>
    public int Replicas { get; init; } = 3;

    /// <summary>So many nodes, the last ones, start with a fault or the heal only: they join later. Default none.</summary>
    public int Joining { get; init; }

    /// <summary>So many workers run beside the nodes. Default none.</summary>
    public int Workers { get; init; }

    /// <summary>How far the wall clocks of two nodes may be apart, beside the small skew that every node has. Default not at all.</summary>
    public TimeSpan ClocksApart { get; init; }

    /// <summary>What goes wrong.</summary>
    public FaultPlan Faults { get; init; } = new();

    /// <summary>True: some frames come a second time, up to minutes later. Default false.</summary>
    public bool LateFrames { get; init; }

    /// <summary>What clients ask; null for nothing.</summary>
    public WorkloadPlan? Work { get; init; }

    /// <summary>Starts more clients, which act on what is submitted. Default none.</summary>
    public Action<Workload>? Clients { get; init; }

    /// <summary>How long workflows are kept; by default longer than any run.</summary>
    public ForgettingOptions Forgetting { get; init; } = new();

    /// <summary>When nodes write history files. Default never.</summary>
    public SealingOptions? Sealing { get; init; }

    /// <summary>Writers of a context with which it is full, on every node. Default as on real ones.</summary>
    public int WritersFull { get; init; } = WriterCap.DefaultLimit;

    /// <summary>When the faults end; <see cref="HealsNothing"/> leaves those that are down.</summary>
    public TimeSpan HealAt { get; init; }

    /// <summary>True: what crashed stays down, which is what is looked at.</summary>
    public bool HealsNothing { get; init; }

    /// <summary>How often watchers look, in virtual time. Default a quarter of a second.</summary>
    public TimeSpan LookEvery { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>How long after the heal everything may take.</summary>
    public TimeSpan Within { get; init; } = TimeSpan.FromSeconds(180);

    /// <summary>The promises that are checked; given the workload, if there is one.</summary>
    public required Func<Workload?, IReadOnlyList<IChecker>> Checkers { get; init; }

    /// <summary>Unless it is zero, the nodes are pods without disks, and so many more machines wait for their successors.</summary>
    internal int Spares { get; init; }

    /// <summary>True if each node has a worker in its own process.</summary>
    internal bool HasInProcessWorkers { get; init; }

    /// <summary>The memory of each node. By default it has no limit.</summary>
    internal long MemoryBytes { get; init; } = MemoryShares.Unbounded;

    /// <summary>What the seed has drawn, in <c>everything</c>; else null.</summary>
    internal IReadOnlyCollection<Feature>? Features { get; init; }
}
