using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>
/// One node is cut off and takes all new work while the others are down. They return without it, with tombstones that are older than the
/// grace by then. If they dropped these, their floors would rise above the workflows that only the stand-in has.
/// </summary>
internal static class StandInScenario
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>As on the command line.</summary>
    public static Scenario Scenario { get; } = new("stand-in", "one node alone takes work while the others hold old tombstones", Plan);

    private static ScenarioPlan Plan(Prng prng, int nodes)
    {
        var order = prng.Order(nodes);

        // A node that hears nobody goes on alone after a minute.
        var faults = new FaultPlan().Split(90 * Second, 120 * Second, order[..1], order[1..]);
        foreach (var node in order[1..])
            faults.Add((90 * Second, new CrashFault(node, prng.Chance(500))), (190 * Second, new RestartFault(node)));
        return new ScenarioPlan
        {
            Faults = faults,
            Forgetting = ForgetScenario.Options,
            Work = new WorkloadPlan(60, 5 * Second, 165 * Second, 2) { Buckets = 6 },
            HealAt = 211 * Second,
            Within = 400 * Second,
            Checkers = static work => Promises.WhileForgetting(work!),
        };
    }
}
