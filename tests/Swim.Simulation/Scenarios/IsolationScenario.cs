using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Checkers.Sagas;
using Swim.Simulation.Everything;
using Swim.Simulation.Faults;
using Swim.Simulation.Sagas;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>A minority loses its peers and its service for one to two minutes, while orders are in progress on both sides.</summary>
internal static class IsolationScenario
{
    // The checker of progress needs orders that finish within 40 seconds, even if their refund keeps failing.
    private const int RefundAttempts = 3;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Begins = 10 * Second;

    public static Scenario Scenario { get; } =
        new("isolation", "a minority is cut off and its tasks fail: the majority finishes its orders, and they stand", Plan);

    private static ScenarioPlan Plan(Prng prng, int nodes)
    {
        var (faults, length) = (new FaultPlan(), prng.Between(60 * Second, 120 * Second));
        if (nodes > 1) ServiceFault.Isolate(new FaultDraw(prng, nodes, Begins, Begins + length, faults), Begins, length);
        return new ScenarioPlan
        {
            Faults = faults,
            Work = new WorkloadPlan(20, Begins - (5 * Second), Begins + (3 * Second), 1) { ReadsEvery = 10 * Second, Rewrite = Draw },
            Clients = Orders.Approve,
            HealAt = Begins + length,
            LookEvery = Second,
            Checkers = static work => CheckersOf(work!),
        };
    }

    private static ExpectedRun Draw(ExpectedRun other, Prng prng) =>
        prng.Chance(750) ? Orders.Draw(prng, RefundAttempts) : Documents.Job($"e{prng.NextUInt64():x}", prng.Next(4_000));

    private static IReadOnlyList<IChecker> CheckersOf(Workload work) =>
    [
        new MajoritySuccessStandsChecker(work.Cluster) { IsStrict = true }, new ProgressDuringFaultChecker(work),
        .. Promises.OfSagas(work), new AllChildrenEndChecker(),
        .. Promises.All(work).Where(static one => one is not MajoritySuccessStandsChecker),
    ];
}
