using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>
/// The scenario of full contexts: there is room for six writers instead of 64, one node is down, and every few seconds another is restarted, which takes a new
/// writer id each time. What was accepted goes on, and every other promise holds.
/// </summary>
internal static class CrowdScenario
{
    /// <summary>As on the command line.</summary>
    public static Scenario Scenario { get; } = new("crowd", "a restart every few seconds and room for six writers only: full contexts take no new work, all else goes on", Draw);

    private const int WritersFull = 6;
    private static readonly TimeSpan DownFrom = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan HealAt = TimeSpan.FromSeconds(100);

    private static ScenarioPlan Draw(Prng prng, int nodes)
    {
        var faults = new FaultPlan();
        var order = prng.Order(nodes);
        faults.Add((DownFrom, new CrashFault(order[0], prng.Chance(500))), (HealAt, new RestartFault(order[0])));
        for (var at = DownFrom + Seconds(prng, 3, 6); nodes > 1 && at < HealAt - TimeSpan.FromSeconds(5); at += Seconds(prng, 2, 5))
        {
            var node = order[1 + prng.Next(nodes - 1)];
            faults.Add((at, new CrashFault(node, prng.Chance(500))), (at + Seconds(prng, 1, 2), new RestartFault(node)));
        }

        return new ScenarioPlan
        {
            Faults = faults,
            WritersFull = WritersFull,
            Work = new WorkloadPlan(160, TimeSpan.FromSeconds(5), HealAt - TimeSpan.FromSeconds(5), 4) { Buckets = 3 },
            HealAt = HealAt,
            Checkers = work => [.. Promises.All(work), new FullContextsTakeNothingNewChecker(work!.Cluster), new WritersOnlyGoOnChecker(work.Cluster, isCrowded: true)],
        };
    }

    private static TimeSpan Seconds(Prng prng, int from, int to) => prng.Between(TimeSpan.FromSeconds(from), TimeSpan.FromSeconds(to));
}
