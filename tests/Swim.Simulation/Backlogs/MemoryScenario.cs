using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Simulation.Faults;
using Swim.Simulation.Lies;
using Swim.Simulation.Scenarios;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Backlogs;

/// <summary>Small nodes fill with one kind of work while its workers are away. They may then restart, possibly with less memory.</summary>
internal static class MemoryScenario
{
    // A quarter of the lower limit must still hold the largest result, or no task would start.
    public const long MemoryBytes = 12 << 20;

    /// <summary>After a restart with this much memory, the backlog takes more than two thirds of it.</summary>
    public const long LessMemoryBytes = MemoryBytes / 100 * 72;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    public static Scenario Scenario { get; } = new("memory", "nodes run short of memory with one kind of work, and must recover", Draw);

    /// <summary>Plans a run in which all nodes crash when they are full, unless <paramref name="restartBytes"/> is null.</summary>
    public static ScenarioPlan Plan(BacklogKind kind, int nodes, long? restartBytes, FaultPlan faults)
    {
        if (restartBytes is { } bytes)
        {
            faults.Add((15 * Second, new MemoryFault(bytes)));
            for (var node = 0; node < nodes; node++)
                faults.Add((16 * Second, new CrashFault(node, LosesPower: false)), (17 * Second, new RestartFault(node)));
        }

        Backlog? backlog = null;
        return new ScenarioPlan
        {
            MemoryBytes = MemoryBytes,
            Sealing = new SealingOptions(),
            Faults = faults,
            Work = new WorkloadPlan(0, Second, Second),
            Clients = work =>
            {
                work.Cluster.World.LogSizes = new();
                backlog = new Backlog(work.Cluster, kind);
                backlog.Fill(from: 6 * Second);
                backlog.Caller.After(20 * Second, () => backlog.StartWorker(new BacklogHandlers(backlog)));
            },
            HealAt = 20 * Second,
            LookEvery = Second,
            Within = TimeSpan.FromMinutes(15),
            Checkers = _ => [backlog!],
        };
    }

    // One node may also crash while the backlog drains.
    private static ScenarioPlan Draw(Prng prng, int nodes)
    {
        var kind = prng.Pick(Enum.GetValues<BacklogKind>().Where(static kind => kind != BacklogKind.Flood).ToArray());
        var (faults, node, at) = (new FaultPlan(), prng.Next(nodes), prng.Between(21 * Second, 30 * Second));
        if (prng.Chance(500)) faults.Add((at, new CrashFault(node, prng.Chance(500))), (at + (2 * Second), new RestartFault(node)));
        return Plan(kind, nodes, prng.Pick<long?>([null, MemoryBytes, LessMemoryBytes]), faults);
    }
}
