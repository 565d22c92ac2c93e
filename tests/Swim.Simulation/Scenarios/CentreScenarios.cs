using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>A cluster gets a centre and loses it again, while workflows run.</summary>
internal static class CentreScenarios
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    public static IReadOnlyList<Scenario> All { get; } =
    [
        new("centre", "nodes are restarted as centralized, hybrid and decentralized under load, two of them at once through a split", Switching),
        new("centre-lost", "the centre dies under load and stays dead, and the others finish everything", Lost),
    ];

    private static ScenarioPlan Switching(Prng prng, int nodes)
    {
        var order = prng.Order(nodes);
        var faults = new FaultPlan();
        Restart(faults, prng, order[0], 6 * Second, Centre.ShareOfAll);
        Restart(faults, prng, order[0], 12 * Second, 1 + prng.Next(99));
        if (nodes > 1)
        {
            faults.Split(16 * Second, prng.Between(2 * Second, 9 * Second), order[..(nodes / 2)], order[(nodes / 2)..]);
            Restart(faults, prng, order[^1], 17 * Second, Centre.ShareOfAll);
            if (prng.Chance(500)) Restart(faults, prng, order[^1], 27 * Second, 0);
        }

        if (prng.Chance(700)) Restart(faults, prng, order[0], 24 * Second, 0);
        return new ScenarioPlan
        {
            Faults = faults,
            Work = new WorkloadPlan(50, 4 * Second, 29 * Second),
            HealAt = 31 * Second,
            Checkers = static work => [.. Promises.All(work), new OneRingChecker()],
        };
    }

    private static ScenarioPlan Lost(Prng prng, int nodes)
    {
        var centre = prng.Next(nodes);
        var faults = new FaultPlan();
        Restart(faults, prng, centre, 3 * Second, Centre.ShareOfAll);
        // With fewer, the others could not write to two disks.
        if (nodes > 2) faults.Add(prng.Between(10 * Second, 16 * Second), new CrashFault(centre, LosesPower: true));
        return new ScenarioPlan
        {
            Faults = faults,
            Work = new WorkloadPlan(50, 7 * Second, 22 * Second),
            HealAt = 24 * Second,
            HealsNothing = true,
            Checkers = static work => Promises.WithoutTheLost(work!),
        };
    }

    private static void Restart(FaultPlan faults, Prng prng, int node, TimeSpan at, int share) => faults.Add(
        (at, new CrashFault(node, LosesPower: false)),
        (at, new CentreFault(node, share)),
        (at + prng.Between(Second / 10, 2 * Second), new RestartFault(node)));
}
