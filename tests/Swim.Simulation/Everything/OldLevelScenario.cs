using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Simulation.Checkers;
using Swim.Simulation.Scenarios;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Everything;

/// <summary>The work and faults of <see cref="EverythingScenario"/>, in a cluster that begins at the previous release's level.</summary>
internal static class OldLevelScenario
{
    private static readonly TimeSpan EarliestRaise = TimeSpan.FromSeconds(8);

    public static Scenario Scenario { get; } =
        new("upgrade-level", "the work and faults of 'everything', while an operator raises the level to this release's", Plan);

    private static ScenarioPlan Plan(Prng prng, int nodes)
    {
        var plan = EverythingScenario.Plan(prng, nodes, []);
        var raiseAt = prng.Between(EarliestRaise, plan.HealAt);
        return plan with
        {
            Clients = work =>
            {
                foreach (var node in work.Cluster.Nodes) node.ConfigureLevelRaising(new LevelRaising(), holdsLevel: true);
                LevelOperator.Start(work.Cluster, raiseAt, static () => true, ClusterVersion.Latest);
                plan.Clients!(work);
            },
            Checkers = work => [.. plan.Checkers(work), new LevelIsRaisedChecker()],
        };
    }

    private sealed class LevelIsRaisedChecker : IChecker
    {
        public string Name => "LevelIsRaised";

        public bool IsEventual => true;

        public string? FindViolation(Simulator cluster) => cluster.UpNodes
            .Where(static node => node.Replica!.ClusterLevel < ClusterVersion.Latest)
            .Select(static node => $"n{node.Index} still uses language level {node.Replica!.ClusterLevel}")
            .FirstOrDefault();
    }
}
