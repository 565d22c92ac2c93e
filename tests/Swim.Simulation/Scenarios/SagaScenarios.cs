using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Checkers.Flow;
using Swim.Simulation.Checkers.Sagas;
using Swim.Simulation.Faults;
using Swim.Simulation.Sagas;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>Workflows that charge and refund at a bank, while people cancel, retry, roll back and waive.</summary>
internal static class SagaScenarios
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    public static IReadOnlyList<Scenario> All { get; } =
    [
        new("sagas", "payments that fail, time out, are cancelled and are rolled back", static (_, _) => Calm()),
        new("sagas-split", "the same on two or three sides of a partition", Split),
    ];

    private static ScenarioPlan Calm() => new()
    {
        Work = WorkOf(7 * Second, 11 * Second),
        Clients = SagaOperators.Start,
        HealAt = 36 * Second,
        Within = 180 * Second,
        Checkers = static work => CheckersOf(work!),
    };

    private static ScenarioPlan Split(Prng prng, int nodes)
    {
        var (order, faults) = (prng.Order(nodes), new FaultPlan());
        if (nodes > 1) faults.Split(10 * Second, prng.Between(6 * Second, 24 * Second), order[..(nodes / 2)], order[(nodes / 2)..]);
        if (nodes > 2 && prng.Chance(400)) faults.Split(10 * Second, prng.Between(6 * Second, 24 * Second), order[..^1], order[^1..]);
        return Calm() with { Faults = faults, Work = WorkOf(7 * Second, 11 * Second) with { AgainAfter = 5 * Second } };
    }

    private static WorkloadPlan WorkOf(TimeSpan from, TimeSpan until) =>
        new(20, from, until, 1) { MajorityPerMille = 200, Rewrite = SagaGenerator.Draw };

    // An end that was shown may change here: by a rollback by hand, or by one on the other side of a partition.
    private static IReadOnlyList<IChecker> CheckersOf(Workload work) =>
    [
        .. Promises.OfSagas(work), new AllChildrenEndChecker(), new WritingEndsChecker(work.Cluster), new NothingStaysQueuedChecker(),
        .. Promises.All(work).Where(static one => one is not FinalAnswersStayChecker),
    ];
}
