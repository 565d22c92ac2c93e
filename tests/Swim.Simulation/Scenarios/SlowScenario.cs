using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>
/// A node crashes or freezes with open workflows, and the others finish them. When it returns they are alive, but take seconds for each
/// answer: it must wait for them, and not plan from what it knew.
/// </summary>
internal static class SlowScenario
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>As on the command line.</summary>
    public static Scenario Scenario { get; } = new("slow", "a node returns among slow ones: it runs nothing that they finished", Plan);

    private static ScenarioPlan Plan(Prng prng, int nodes)
    {
        var faults = new FaultPlan();
        var away = prng.Next(nodes);
        var (leaves, returns) = (prng.Between(8 * Second, 10 * Second), prng.Between(70 * Second, 190 * Second));
        if (prng.Chance(500)) faults.Add((leaves, new CrashFault(away, LosesPower: false)), (returns, new RestartFault(away)));
        else faults.Add(leaves, new PauseFault(away, returns - leaves));
        var delay = prng.Between(0.6 * Second, 14 * Second);
        var recovers = returns + prng.Between(20 * Second, 45 * Second);
        foreach (var node in Enumerable.Range(0, nodes).Where(node => node != away))
            faults.Add((returns - Second, new SlowLoopFault(node, delay)), (recovers, new SlowLoopFault(node, TimeSpan.Zero)));
        return new ScenarioPlan
        {
            Faults = faults,
            Work = new WorkloadPlan(30, 5 * Second, 8 * Second, 5) { DelayMsMax = 4_000 },
            // Frames keep their order, so the fault lasts until the last delayed one is taken.
            HealAt = recovers + delay + Second,
            // Two planners overlap for less than this at a takeover.
            Checkers = static work =>
                [.. Promises.All(work), new FinishedTasksStayFinishedChecker(work!.Cluster, TimeSpan.FromSeconds(10))],
        };
    }
}
