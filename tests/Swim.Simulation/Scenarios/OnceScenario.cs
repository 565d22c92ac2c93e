using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>Planners and executors of tasks with <c>at_most_once</c> crash and return, one at a time. No link is cut.</summary>
internal static class OnceScenario
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>As on the command line.</summary>
    public static Scenario Scenario { get; } = new("once", "nodes crash and return: no task with at_most_once runs twice", Plan);

    private static ScenarioPlan Plan(Prng prng, int nodes)
    {
        var faults = new FaultPlan();
        for (var at = 8 * Second; at < 40 * Second; at += 15 * Second)
        {
            var node = prng.Next(nodes);
            var crash = new CrashFault(node, prng.Chance(500));
            faults.Add((at, crash), (at + prng.Between(0.1 * Second, 14 * Second), new RestartFault(node)));
        }

        return new ScenarioPlan
        {
            Faults = faults,
            Work = new WorkloadPlan(40, 4 * Second, 40 * Second, 5) { DelayMsMax = 8_000, AtMostOncePerMille = 500, ReadsEvery = Second },
            HealAt = 53 * Second,

            // A task that is lost fails, so no output is the one right one.
            Checkers = static work => [.. Promises.WhileSilent(work).Where(static checker => checker is not OutputsAreRightChecker)],
        };
    }
}
