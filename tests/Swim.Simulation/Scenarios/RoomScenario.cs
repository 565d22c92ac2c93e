using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>
/// One node among large ones runs short of disk space, or has too little memory for the backlog. In half of the runs, that node or another
/// one crashes meanwhile.
/// </summary>
internal static class RoomScenario
{
    // A task starts only if a quarter of this has room for the largest result.
    private const long SmallBytes = 9 << 20;

    public static Scenario Scenario { get; } =
        new("room", "one node runs short of disk space or memory: the others continue, and it catches up", Plan);

    private static ScenarioPlan Plan(Prng prng, int nodes)
    {
        var (full, isOfDisk, faults) = (prng.Next(nodes), prng.Chance(500), new FaultPlan());
        var (from, until) = (prng.Between(At(10), At(14)), prng.Between(At(30), At(40)));
        if (!isOfDisk) faults.Add(TimeSpan.Zero, new SmallNodeFault(full, SmallBytes));
        // A process that has restarted finds the shortage again.
        for (var at = from; isOfDisk && at < until; at += At(1)) faults.Add(at, new ShortDiskFault(full, true));
        if (isOfDisk) faults.Add(until, new ShortDiskFault(full, false));
        if (prng.Chance(500))
        {
            var (node, at) = (prng.Next(nodes), prng.Between(from, until + At(5)));
            faults.Add((at, new CrashFault(node, prng.Chance(500))), (at + prng.Between(At(1), At(10)), new RestartFault(node)));
        }

        return new ScenarioPlan
        {
            Faults = faults,
            Sealing = new SealingOptions { BeginBytes = 100_000, BatchBytes = 1 << 20, Quiet = At(1) },
            Work = new WorkloadPlan(30, At(8), At(48), TasksMax: 5) { MajorityPerMille = 150, AtMostOncePerMille = 150 },
            Clients = work =>
            {
                work.HasOtherClients = !isOfDisk;
                if (!isOfDisk) Ballast.Start(work.Cluster, SmallBytes * 9 / 10, from, until);
            },
            LookEvery = At(1),
            HealAt = At(55),
            Checkers = work =>
                [.. Promises.All(work), new OneFullNodeStopsNobodyChecker(work!.Cluster, full), new WithdrawnNodesReturnChecker()],
        };
    }

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);
}
