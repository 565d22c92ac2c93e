using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Checkers;
using Swim.Simulation.Everything;
using Swim.Simulation.Network;
using Swim.Simulation.Pods;
using Swim.Simulation.Sabotage;
using Swim.Simulation.Workers;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>Carries out one plan with one seed and says which promises held.</summary>
internal static class ScenarioRunner
{
    /// <summary>Runs <paramref name="scenario"/>; <paramref name="prepare"/> may look on. Reads no clock: the same arguments give the same result.</summary>
    public static RunResult Run(Scenario scenario, int nodes, ulong seed, Action<Simulator>? prepare = null) => Run(new RunSpec(scenario, nodes, seed), prepare);

    /// <summary>Does the run; <paramref name="prepare"/> may look on.</summary>
    public static RunResult Run(RunSpec spec, Action<Simulator>? prepare = null)
    {
        var plan = spec.Plan(new Prng(StableHash.Of("plan", spec.Seed)));
        var spares = plan.Spares;
        var cluster = new Simulator(spec.Seed, spec.Nodes + spares, spec.Shake);
        if (spares > 0) cluster.Deployment = new Deployment(cluster, spares);
        prepare?.Invoke(cluster);
        if (plan.MemoryBytes < MemoryShares.Unbounded) cluster.World.Settings = drawn => drawn with { MemoryBytes = plan.MemoryBytes };
        if (plan.Features?.Contains(Feature.SmallSteps) == true)
        {
            var usual = cluster.World.Settings;
            cluster.World.Settings = drawn => usual(drawn) with { WorkflowsPerStep = 1 };
        }

        cluster.World.Retention = plan.Forgetting;
        cluster.World.Replicas = plan.Replicas;
        cluster.World.WritersLimit = plan.WritersFull;
        cluster.World.HasLongTurns = true;
        cluster.World.ShedsLoad = true;
        cluster.World.TracesReplies = true;
        cluster.World.Archiving = plan.Sealing;
        cluster.World.HasFlakyHistory = plan.Sealing is not null;
        cluster.LookEvery = plan.LookEvery;
        var work = plan.Work is null ? null : new Workload(cluster, plan.Work);
        if (work is not null) plan.Clients?.Invoke(work);
        var checkers = plan.Checkers(work);
        if (plan.LateFrames) cluster.World.Observers.Add(new LateFrames(cluster));
        foreach (var observer in checkers.OfType<IObserver>()) cluster.World.Observers.Add(observer);
        cluster.Watchers.AddRange(checkers.OfType<IWatcher>());
        var trial = spec.Sabotage is { } kind ? new SabotageTrial(kind, cluster, plan, checkers) : null;
        var verdicts = new Dictionary<IChecker, string?>();
        string? broken = null;
        try
        {
            Start(cluster, plan, () => trial?.IsOver() == true);
            cluster.RunUntil(() => trial?.IsOver() == true || IsBroken(cluster, checkers) || HoldsAll(cluster, checkers), plan.Within);
            // What comes to hold may for a moment cease to: a suspicion is no broken promise, one that never ends is. Where a run was
            // cut short, since what must hold at every moment did not, nothing is said of what had no time to come to hold.
            var isCutShort = IsBroken(cluster, checkers) || trial?.HasNoVictim == true;
            foreach (var checker in checkers.Where(checker => checker.IsEventual)) verdicts[checker] = isCutShort ? null : checker.FindViolation(cluster);
            if (!isCutShort) work?.ReadAll(TimeSpan.FromSeconds(10));
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            // A node that throws would end its process: the run is over, and says why.
            broken = $"{fault.GetType().Name}: {fault.Message}{Environment.NewLine}{fault.StackTrace}";
            foreach (var checker in checkers.Where(checker => checker.IsEventual)) verdicts.TryAdd(checker, null);
        }

        var checks = checkers.Select(checker => KeyValuePair.Create(checker.Name, verdicts.TryGetValue(checker, out var verdict) ? verdict : checker.FindViolation(cluster)));
        var result = RunResult.Of(spec, cluster, plan, work, [.. checks, KeyValuePair.Create("NoInvariantBroken", broken)]);
        return result with { Sabotage = trial?.Evaluate(result) };
    }

    private static void Start(Simulator cluster, ScenarioPlan plan, Func<bool> endsEarly)
    {
        plan.Faults.Arm(cluster);
        for (var index = 0; index < plan.Workers; index++) cluster.Workers.Add(new SimWorker(cluster, index));
        if (plan.HasInProcessWorkers) InProcessWorker.AddToEachNode(cluster);
        var (starts, clocks) = (cluster.Draw("starts"), cluster.Draw("clocks"));
        if (plan.ClocksApart > TimeSpan.Zero)
        {
            foreach (var node in cluster.Nodes) node.ClockAhead = clocks.Between(-plan.ClocksApart / 2, plan.ClocksApart / 2);
        }

        foreach (var node in cluster.Service.Skip(plan.SeedsMissing).SkipLast(plan.Joining))
            cluster.StartNode(node.Index, starts.Between(TimeSpan.Zero, plan.StartWithin));
        cluster.RunUntil(endsEarly, plan.HealAt > plan.StartWithin ? plan.HealAt : plan.StartWithin);
        if (!plan.HealsNothing) cluster.Heal();
    }

    private static bool IsBroken(Simulator cluster, IReadOnlyList<IChecker> checkers) =>
        checkers.Any(checker => !checker.IsEventual && checker.FindViolation(cluster) is not null);

    private static bool HoldsAll(Simulator cluster, IReadOnlyList<IChecker> checkers) =>
        checkers.All(checker => !checker.IsEventual || checker.FindViolation(cluster) is null);
}
