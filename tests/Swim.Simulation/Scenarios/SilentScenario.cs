using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>
/// Nodes stand still, one, some or all at once, for up to twice a lease, and go on. No link is cut and no process ends: whatever was begun comes to
/// its end, and no answer that a client had may change.
/// </summary>
internal static class SilentScenario
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>As on the command line.</summary>
    public static Scenario Scenario { get; } = new("silent", "nodes stand still for up to 20 s and go on: no answer that was given changes", Plan);

    private static ScenarioPlan Plan(Prng prng, int nodes) => new()
    {
        Faults = Pauses(prng, nodes),
        Work = new WorkloadPlan(40, 4 * Second, 30 * Second, 5) { DelayMsMax = 12_000, AtMostOncePerMille = 500, ReadsEvery = Second },
        HealAt = 50 * Second,
        Checkers = Promises.WhileSilent,
    };

    private static FaultPlan Pauses(Prng prng, int nodes)
    {
        var faults = new FaultPlan();
        for (var times = 1 + prng.Next(3); times > 0; times--)
        {
            var (at, longest) = (prng.Between(6 * Second, 28 * Second), prng.Between(2 * Second, 20 * Second));
            var still = prng.Chance(300) ? nodes : 1 + prng.Next(Math.Max(1, nodes / 3));
            // One entry: they stand still together, as on a machine that has no time for them.
            faults.Add([.. prng.Order(nodes)[..still].Select(node => (at, (Fault)new PauseFault(node, prng.Between(longest / 2, longest))))]);
        }

        return faults;
    }
}
