using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Schedules;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>Schedules of every policy, which clients change on all sides of the faults.</summary>
internal static class ScheduleScenarios
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    public static IReadOnlyList<Scenario> All { get; } =
    [
        new("schedules", "schedules and their changes through a partition, a crash and an outage of all nodes", Plain),
        new("schedules-mixed", "the same through every fault", Mixed),
        new("schedules-forget", "the same with short retention, longer faults, and a node that joins after collections", Forget),
    ];

    private static ScenarioPlan Plain(Prng prng, int nodes)
    {
        var troubles = new Troubles(prng, nodes);
        Action[] faults = [() => troubles.Split(5, 45), () => troubles.Crash(10, 30), () => troubles.Outage(35, 65)];
        foreach (var index in prng.Order(faults.Length)) faults[index]();
        return PlanOf(troubles, 0);
    }

    private static ScenarioPlan Mixed(Prng prng, int nodes) =>
        PlanOf(new Troubles(prng, nodes).Mix(15 * Second, 50 * Second), 0) with { HealAt = 50 * Second };

    // Tombstones are dropped only after a grace period in which all nodes were heard.
    private static ScenarioPlan Forget(Prng prng, int nodes)
    {
        var joining = nodes > 3 ? 1 : 0;
        var plan = PlanOf(new Troubles(prng, nodes - joining).Outage(70, 140).Calm(45).Split(20, 110).Join(nodes - 1), 24);
        return plan with
        {
            Checkers = work => [.. plan.Checkers(work), ScheduleChurn.Start(work!.Cluster, plan.HealAt, expectsCollection: true)],
            Joining = joining,
            Forgetting = new() { Retention = 85 * Second, Grace = 40 * Second, HintTtl = 5 * Second },
        };
    }

    private static ScenarioPlan PlanOf(Troubles troubles, int neighbours)
    {
        ScheduleLedger? ledger = null;
        return new ScenarioPlan
        {
            Faults = troubles.Faults,
            Work = new WorkloadPlan(neighbours, 3 * Second, 8 * Second, 1) { Buckets = ScheduleClient.BucketCount },
            Clients = work => ScheduleClient.Start(ledger = new ScheduleLedger(work.Cluster, troubles)),
            HealAt = TimeSpan.FromMilliseconds(troubles.EndMs),

            // Small clusters have fewer slots than the schedules ask for: the last runs wait for minutes.
            Within = 300 * Second,
            Checkers = work => CheckersOf(work!, ledger!),
        };
    }

    private static IReadOnlyList<IChecker> CheckersOf(Workload work, ScheduleLedger ledger) =>
    [
        .. Promises.OfSchedules(ledger),
        new FullViewChecker(), new OwnersConvergeChecker(), new NoDotReuseChecker(work.Cluster), new SeenOnlyAfterDurableChecker(),
        new MinorityHoldsBackChecker(work.Cluster),
    ];
}
