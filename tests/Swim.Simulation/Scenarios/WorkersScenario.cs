using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>Workers outside the nodes run the tasks.</summary>
internal static class WorkersScenario
{
    private const int Workers = 5;
    private const int Rounds = 5;

    /// <summary>One fault at a time, so that a worker that lives always finds another node in time.</summary>
    public static Scenario Moves { get; } =
        new("worker-moves", "workers lose their nodes during long tasks, and continue at others", PlanMoves);

    private static ScenarioPlan PlanMoves(Prng prng, int nodes)
    {
        var faults = new FaultPlan().Add(prng.Between(At(25), At(60)), new WorkerFault(prng.Next(Workers), IsKilled: true, At(1)));
        for (var round = 0; round < Rounds; round++) AddOne(faults, prng, nodes, At(12 + (15 * round)));
        return new ScenarioPlan
        {
            Workers = Workers,
            Faults = faults,
            Work = new WorkloadPlan(40, At(5), At(70), TasksMax: 6) { UsesWorkers = true, DelayMsMax = 40_000 },
            HealAt = At(90),
            Within = At(400),
            Checkers = static work => [.. Promises.All(work), .. OfMoves(work!.Cluster)],
        };
    }

    private static IChecker[] OfMoves(Simulator cluster) =>
    [
        new WorkersKeepAttemptsChecker(), new ReleasedOnlyWhenStoredChecker(cluster), new CheckpointsArePassedOnChecker(),
        new LogEntriesStandOnceChecker(cluster),
    ];

    private static void AddOne(FaultPlan faults, Prng prng, int nodes, TimeSpan at)
    {
        var (node, lasts) = (prng.Next(nodes), prng.Between(At(0.5), At(12)));
        switch (prng.Next(3))
        {
            case 0: faults.Add((at, new CrashFault(node, LosesPower: prng.Chance(500))), (at + lasts, new RestartFault(node))); break;
            case 1: faults.Add(at, new PauseFault(node, lasts)); break;
            default: faults.Add(at, new WorkerFault(prng.Next(Workers), IsKilled: false, TimeSpan.Zero)); break;
        }
    }

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);
}
