using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>Nodes change their weights under load, also while the cluster is split and one of them is down: the ring is another each time. In the end the first in order weighs most.</summary>
internal static class WeightsScenario
{
    /// <summary>What the heaviest node weighs in the end; the others 1.</summary>
    public const int Most = 4;

    /// <summary>As on the command line.</summary>
    public static Scenario Scenario { get; } = new("weights", "nodes change their weights under load, through a split and a crash, and state moves without a loss", Plan);

    private static ScenarioPlan Plan(Prng prng, int nodes)
    {
        var order = prng.Order(nodes);
        var faults = nodes < 2 ? new FaultPlan() : new FaultPlan().Split(TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(10), order[..(nodes / 2)], order[(nodes / 2)..]);
        for (var i = 0; i < nodes; i++) faults.Add((prng.Between(TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(28)), new WeightFault(prng.Next(nodes), 1 + prng.Next(Most))));
        var crash = prng.Between(TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(22));
        faults.Add((crash, new CrashFault(order[^1], prng.Chance(500))), (crash + TimeSpan.FromSeconds(4), new RestartFault(order[^1])));
        foreach (var node in order) faults.Add((TimeSpan.FromSeconds(29), new WeightFault(node, node == order[0] ? Most : 1)));
        return new ScenarioPlan
        {
            Faults = faults,
            Work = new WorkloadPlan(40, TimeSpan.FromSeconds(4), TimeSpan.FromSeconds(25)),
            HealAt = TimeSpan.FromSeconds(30),
            Checkers = Promises.All,
        };
    }
}
