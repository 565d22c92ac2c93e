using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Scenarios;

/// <summary>All nodes start together, their seeds a moment later: soon every node plans.</summary>
internal static class ColdScenario
{
    private static readonly TimeSpan SeedsAfter = TimeSpan.FromSeconds(0.3);

    /// <summary>As on the command line.</summary>
    public static Scenario Scenario { get; } = new("cold", "all nodes start together, their seeds a moment later: soon every node plans", Plan);

    // After the seeds come: the longest wait that a retry before them may have left, then rounds of gossip.
    private static TimeSpan UntilAllPlan(int nodes) => SeedsAfter + TimeSpan.FromSeconds(0.65 + (0.2 * Math.Ceiling(Math.Log2(nodes))));

    private static ScenarioPlan Plan(Prng prng, int nodes) => new()
    {
        StartWithin = TimeSpan.Zero,
        SeedsMissing = Math.Min(NodeSetup.SeedNodes, nodes - 1),
        HealAt = SeedsAfter,
        LookEvery = TimeSpan.FromMilliseconds(50),
        // A rumour can miss a node. That is mended once the views have been quiet for three periods (ViewComparison).
        Within = TimeSpan.FromSeconds(10),
        Checkers = _ => [new FullViewChecker(), new EqualViewsChecker(), new AllPlanChecker(), new AllPlanInTimeChecker(UntilAllPlan(nodes))],
    };
}
