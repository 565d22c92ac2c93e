using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>
/// A cluster goes to the next level of the workflow language. Some workflows need that level, and their clients retry until an operator has
/// raised it.
/// </summary>
internal static class UpgradeScenario
{
    private const int NextLevelPerMille = 400;

    /// <summary>One node after the other, under load.</summary>
    public static Scenario Rolling { get; } = new(
        "upgrade", "nodes are upgraded one by one under load, and some workflows need what only upgraded nodes understand", PlanRolling);

    /// <summary>An older node joins beyond a split, while the other side rises to the next level. It is out until it is upgraded.</summary>
    public static Scenario Split { get; } = new(
        "upgrade-split", "an older node joins on one side of a split while the other side uses what it does not understand", PlanSplit);

    private static ScenarioPlan PlanRolling(Prng prng, int nodes)
    {
        var faults = new FaultPlan();
        var order = prng.Order(nodes);
        for (var i = 0; i < nodes; i++) Upgrade(faults, order[i], At(6 + (12.0 * i / nodes)), prng.Between(At(0.1), At(1.5)));
        return PlanOf(faults, new WorkloadPlan(50, At(4), At(26)), raiseFrom: At(4), healAt: At(27));
    }

    private static ScenarioPlan PlanSplit(Prng prng, int nodes)
    {
        var (faults, newcomer) = (new FaultPlan(), nodes - 1);
        var order = prng.Order(newcomer);
        for (var node = 0; node < newcomer; node++) faults.Add(TimeSpan.Zero, new UpgradeFault(node, ClusterVersion.Trial));
        faults.Add((TimeSpan.Zero, new AbsentFault(newcomer)), (At(9), new JoinFault(newcomer)));
        var size = newcomer / 2;
        faults.Split(At(8), At(10), order[..size], [.. order[size..], newcomer]);
        Upgrade(faults, newcomer, At(28), At(1));
        return PlanOf(faults, new WorkloadPlan(50, At(11), At(26)), raiseFrom: At(10), healAt: At(32));
    }

    private static void Upgrade(FaultPlan faults, int node, TimeSpan at, TimeSpan takes) => faults.Add(
        (at, new CrashFault(node, LosesPower: false)), (at, new UpgradeFault(node, ClusterVersion.Trial)),
        (at + takes, new RestartFault(node)));

    private static ScenarioPlan PlanOf(FaultPlan faults, WorkloadPlan work, TimeSpan raiseFrom, TimeSpan healAt) => new()
    {
        Faults = faults,
        Work = work with { NextLevelPerMille = NextLevelPerMille },
        Clients = started => LevelOperator.Start(started.Cluster, raiseFrom, static () => true),
        HealAt = healAt,
        Checkers = Promises.OfLevels,
    };

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);
}
