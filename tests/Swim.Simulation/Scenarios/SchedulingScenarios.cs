using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>Stealing, priorities, preemption and limits: each where it can be judged exactly, and all under every fault.</summary>
internal static class SchedulingScenarios
{
    /// <summary>As on the command line.</summary>
    public static IReadOnlyList<Scenario> All { get; } =
    [
        new("steal", "all tasks have one home, with work for a fiftieth to twice of all slots", Steal),
        new("priorities", "three times more work than slots, with all priorities and two fairness keys", Priorities),
        new("preempt", "urgent tasks come while long ones have all slots", Preempt),
        new("limits", "concurrency keys, a rate and max_concurrency, while nodes crash", Limits),
        .. HandoverScenarios.All,
        new("scheduling", "priorities, preemption, limits and stealing at once, under every fault", Mixed),
    ];

    private static ScenarioPlan Steal(Prng prng, int nodes)
    {
        int[] percents = [2, 10, 30, 60, 100, 200];
        var percent = percents[prng.Next(percents.Length)];
        var load = InProcessLoad.Draw(prng);

        // If one node plans all tasks, it is their home without an affinity key.
        var hasAffinity = load is not { IsOnOneNode: true };
        var hot = new SchedulingSettings { Placement = new PlacementRule { Affinity = hasAffinity ? ScheduledRuns.Affinity : "" } };
        var work = new WorkloadPlan(10 + (nodes * percent / 14), At(12), At(16))
        {
            Rewrite = (_, draw) =>
                ScheduledRuns.With(ScheduledRuns.Flat(1 + draw.Next(draw.Chance(100) ? 80 : 8), () => draw.Next(700)), () => hot),
        };
        var plan = Calm(work, work => hasAffinity
            ? [new FreeSlotsAreUsedChecker(), new NearTasksStayNearChecker(work), new CreditsDoNotWanderChecker(work)]
            : [new FreeSlotsAreUsedChecker(), new CreditsDoNotWanderChecker(work)]);
        plan = plan with { LookEvery = TimeSpan.FromMilliseconds(10), HealAt = At(21) };
        return load?.ApplyTo(plan) ?? plan;
    }

    private static ScenarioPlan Priorities(Prng prng, int nodes)
    {
        var plan = Calm(
            new WorkloadPlan(8 * nodes, At(8), At(16)) { Rewrite = static (_, draw) => OfTenant(draw) },
            static work => [new UrgentTasksGoFirstChecker(work), new KeysShareByWeightChecker(work)]);
        return InProcessLoad.Draw(prng)?.ApplyTo(plan) ?? plan;
    }

    private static ScenarioPlan Preempt(Prng prng, int nodes) => Calm(
        new WorkloadPlan(8 * nodes, At(8), At(40)) { Rewrite = static (_, draw) => LongOrUrgent(draw) },
        static work => [new PreemptionIsJustChecker(work)]);

    // Two crashes: with a third, a task could be POISONED.
    private static ScenarioPlan Limits(Prng prng, int nodes)
    {
        var faults = new FaultPlan();
        for (var round = 0; round < 2; round++)
        {
            var (node, at) = (prng.Next(nodes), At(20 + (30 * round)) + prng.Between(At(0), At(8)));
            faults.Add(
                (at, new CrashFault(node, LosesPower: prng.Chance(500))), (at + prng.Between(At(0.5), At(18)), new RestartFault(node)));
        }

        var work = new WorkloadPlan(24, At(8), At(60)) { Rewrite = static (_, draw) => Limited(draw) };
        return Calm(work, static work => [new LimitsHoldChecker(work)]) with { Faults = faults, HealAt = At(78), Within = At(600) };
    }

    private static ScenarioPlan Mixed(Prng prng, int nodes)
    {
        var workers = prng.Chance(300) ? 5 : 0;
        return new ScenarioPlan
        {
            Workers = workers,
            Faults = FaultMix.Draw(prng, nodes, At(4), At(34)),
            LateFrames = true,
            Work = new WorkloadPlan(30 + prng.Next(30), At(3), At(32))
            {
                UsesWorkers = workers > 0,
                DelayMsMax = 3_000,
                MajorityPerMille = 200,
                Rewrite = static (run, draw) => ScheduledRuns.With(run, () => ScheduledRuns.Anything(draw), draw.Next(6)),
            },
            HealAt = At(34),
            Checkers = static work => [.. Promises.All(work), new LocalityIsKeptChecker(work!), new NothingStaysQueuedChecker()],
        };
    }

    private static ExpectedRun OfTenant(Prng draw)
    {
        var scheduling = new SchedulingSettings { Priority = ScheduledRuns.Any<Priority>(draw), Fairness = ScheduledRuns.Tenants[draw.Next(2)] };
        return ScheduledRuns.With(ScheduledRuns.Flat(1 + draw.Next(60), () => draw.Next(1_000)), () => scheduling);
    }

    private static ExpectedRun LongOrUrgent(Prng draw)
    {
        var priority = draw.Chance(600) ? Priority.Critical : ScheduledRuns.Any<Priority>(draw);
        var run = ScheduledRuns.Flat(1 + draw.Next(12), () => draw.Next(priority == Priority.Critical ? 500 : 25_000));
        return ScheduledRuns.With(run, () => new SchedulingSettings { Priority = priority, IsPreemptible = draw.Chance(600) });
    }

    private static ExpectedRun Limited(Prng draw)
    {
        var run = ScheduledRuns.Flat(1 + draw.Next(8), () => draw.Next(draw.Chance(120) ? 25_000 : 1_000));
        return ScheduledRuns.With(run, () => new SchedulingSettings { Limits = ScheduledRuns.SomeLimits(draw, 300) }, draw.Next(4));
    }

    private static ScenarioPlan Calm(WorkloadPlan plan, Func<Workload, IChecker[]> own) => new()
    {
        Work = plan,
        HealAt = plan.Until,
        Checkers = work =>
        [
            .. own(work!),
            new CreditsWithinSlotsChecker(),
            new EventuallyTerminalChecker(work!),
            new OutputsAreRightChecker(work!),
            new FinalAnswersStayChecker(work!),
        ],
    };

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);
}
