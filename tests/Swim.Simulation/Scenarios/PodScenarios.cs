using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>Ephemeral nodes under a <see cref="Pods.Deployment"/>. The number of nodes is that of its pods at the start.</summary>
internal static class PodScenarios
{
    private const int FewRollouts = 3;
    private const int ManyRollouts = 100;
    private const int GrowthMax = 8;

    // With fewer, a lost pod may have had the only copy.
    private const int PodsToLoseOne = 3;

    private static readonly TimeSpan Begin = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan PodTime = TimeSpan.FromSeconds(4);

    /// <summary>As on the command line.</summary>
    public static IReadOnlyList<Scenario> All { get; } =
    [
        new("rollouts", "three rollouts of pods without disks under load; one pod is lost meanwhile, and removed once it is not listed",
            Few),
        new("rollouts-100", "a hundred rollouts of pods without disks within one retention, all writing in one bucket", Many),
        new("pods-deleted", "all pods without disks are stopped at once, and hand their data to successors that start meanwhile", Deleted),
        new("pods-split", "pods without disks are split for five minutes, both sides grow, one pod is lost: only that one is removed",
            Split),
    ];

    private static ScenarioPlan Few(Prng prng, int pods)
    {
        var end = Begin + (FewRollouts * pods * PodTime);
        var faults = new FaultPlan().Add(Begin, new RolloutFault(FewRollouts));
        if (pods >= PodsToLoseOne) faults.Add(prng.Between(Begin, end), new LosePodFault(prng.Between(TimeSpan.Zero, TimeSpan.FromMinutes(1))));
        return Plan(faults, new WorkloadPlan(80, Begin / 2, end), end) with { Spares = (FewRollouts * pods) + 1 };
    }

    private static ScenarioPlan Many(Prng prng, int pods)
    {
        var end = Begin + (ManyRollouts * pods * PodTime);
        var work = new WorkloadPlan(ManyRollouts * pods * 2, Begin / 2, end, TasksMax: 2) { Buckets = 1 };
        return Plan(new FaultPlan().Add(Begin, new RolloutFault(ManyRollouts)), work, end) with
        {
            LookEvery = PodTime,
            Spares = ManyRollouts * pods,
        };
    }

    // A sole member does not wait for a successor.
    private static ScenarioPlan Deleted(Prng prng, int pods)
    {
        var end = TimeSpan.FromSeconds(40);
        var faults = new FaultPlan();
        if (pods > 1) faults.Add(prng.Between(Begin, end / 2), new DeletePodsFault(TimeSpan.FromSeconds(10)));
        return Plan(faults, new WorkloadPlan(80, Begin / 2, end), end) with { Spares = pods };
    }

    private static ScenarioPlan Split(Prng prng, int pods)
    {
        var end = Begin + TimeSpan.FromMinutes(5);
        var faults = new FaultPlan().Add(Begin, new SplitPodsFault());
        for (var added = GrowthMax - prng.Next(3); added > 0; added--) faults.Add(Within(30, 60), new AddPodFault());
        if (pods >= PodsToLoseOne) faults.Add(Within(70, 100), new LosePodFault(TimeSpan.FromSeconds(20)));
        return Plan(faults, new WorkloadPlan(60, Begin / 2, end), end) with { Spares = GrowthMax + 1 };

        TimeSpan Within(int from, int to) => prng.Between(TimeSpan.FromSeconds(from), TimeSpan.FromSeconds(to));
    }

    private static ScenarioPlan Plan(FaultPlan faults, WorkloadPlan work, TimeSpan healAt) => new()
    {
        Faults = faults,
        Work = work,
        HealAt = healAt,
        LookEvery = TimeSpan.FromSeconds(1),
        Within = TimeSpan.FromMinutes(15),
        Checkers = static asked => [.. Promises.All(asked), new ListedPodsStayChecker(), new OnlyPodsRemainChecker(asked!)],
    };
}
