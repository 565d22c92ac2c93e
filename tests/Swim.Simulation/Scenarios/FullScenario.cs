using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>Disks of up to half of the nodes fill under load, while members come and go; some of the nodes restart before there is room again.</summary>
internal static class FullScenario
{
    private const int RoomMax = 8 << 10;

    /// <summary>As on the command line.</summary>
    public static Scenario Scenario { get; } = new("full", "disks fill while members come and go, and some of those nodes restart before there is room", Plan);

    private static ScenarioPlan Plan(Prng prng, int nodes)
    {
        var order = prng.Order(nodes);
        var faults = new FaultPlan();
        foreach (var node in order[..(1 + prng.Next(Math.Max(1, nodes / 2)))])
        {
            var at = prng.Between(At(5), At(12));
            faults.Add((at, new FullDiskFault(node, prng.Next(RoomMax))), (prng.Between(At(20), At(36)), new FullDiskFault(node, null)));
            if (prng.Chance(300)) Restart(prng, faults, node, at + At(2));
        }

        // What changes the members, so that all have something to save.
        Restart(prng, faults, order[^1], At(13));
        return new ScenarioPlan { Faults = faults, Work = new WorkloadPlan(50, At(4), At(34)), HealAt = At(36), Checkers = Promises.All };
    }

    private static void Restart(Prng prng, FaultPlan faults, int node, TimeSpan from)
    {
        var at = from + prng.Between(TimeSpan.Zero, At(4));
        faults.Add((at, new CrashFault(node, prng.Chance(500))), (at + prng.Between(At(1), At(8)), new RestartFault(node)));
    }

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);
}
