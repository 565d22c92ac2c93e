using Swim.Core.Primitives;
using Swim.Simulation.Membership;
using Swim.Simulation.Scenarios;
using Swim.Simulation.Time;
using Xunit;

namespace Swim.Simulation.Tests.Scenarios;

/// <summary>Each entry of the two lists of scenarios runs once in a small cluster, so a new one needs no line here.</summary>
public sealed class EveryScenarioTests
{
    // They take minutes even in a small cluster: scripts/check.sh --experiments runs them.
    private static readonly string[] Experiments = ["rollouts-100", "split-48h", "cut-48h", "sweep-full"];

    public static TheoryData<string> OfNodes { get; } = [.. Scenario.All.Select(static one => one.Name).Except(Experiments)];

    public static TheoryData<string> OfMembership { get; } = [.. FleetScenario.All.Select(static one => one.Name).Except(Experiments)];

    [Theory, MemberData(nameof(OfNodes))]
    [Trait("Speed", "Long")]
    public void Every_promise_holds_and_work_is_accepted(string name)
    {
        var run = ScenarioRunner.Run(Scenario.Find(name)!, name == "split-1h" ? 2 : 5, 21);
        Assert.True(run.IsOk, $"{run.Spec.Command}\n{string.Join('\n', run.Broken)}");

        // Most promises are about acknowledged workflows: a cluster that refuses everything would keep them.
        Assert.InRange(run.Metrics.GetValueOrDefault("acked"), run.Workflows / 3, run.Workflows);
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public void The_scenario_that_raises_the_level_works_at_the_old_one_first()
    {
        int[] levels = [];

        var run = ScenarioRunner.Run(Scenario.Find("upgrade-level")!, 3, 1, cluster => cluster.Post(
            EventKind.Fault, -1, TimeSpan.FromSeconds(7),
            () => levels = [.. cluster.UpNodes.Select(static node => node.Replica!.ClusterLevel).Distinct()]));

        Assert.True(run.IsOk, string.Join('\n', run.Broken));
        Assert.Equal([ClusterVersion.Minimum], levels);
    }

    [Theory]
    [InlineData("everything", 1, 1)]
    [InlineData("everything", 3, 2)]
    [InlineData("methods", 3, 1)]
    [InlineData("entities", 3, 1)]
    [InlineData("messages", 3, 1)]
    [InlineData("flow", 3, 1)]
    [InlineData("sagas", 3, 1)]
    [InlineData("isolation", 3, 1)]
    [InlineData("isolation", 5, 14)]
    [InlineData("isolation", 5, 16)]
    [InlineData("links", 3, 1)]
    [InlineData("once-mixed", 3, 1)]
    [InlineData("once-rivals", 3, 3)]
    [InlineData("upgrade-auto", 3, 1)]
    [InlineData("keys", 7, 3)]
    [InlineData("schedules", 3, 1)]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public void Every_promise_holds_in_a_sample_of_the_main_scenarios(string name, int nodes, ulong seed)
    {
        var run = ScenarioRunner.Run(Scenario.Find(name)!, nodes, seed);
        Assert.True(run.IsOk, $"{run.Spec.Command}\n{string.Join('\n', run.Broken)}");
    }

    [Theory, MemberData(nameof(OfMembership))]
    [Trait("Speed", "Long")]
    public void Every_promise_of_membership_holds(string name)
    {
        var nodes = name switch
        {
            "cut-1h" => 6,
            "join-storm" or "flip-flop" or "lossy" => 64,
            _ => 16,
        };
        var run = FleetScenario.Find(name)!.Run(nodes, 1, Baseline.Ours);
        Assert.True(run.IsOk, $"{run.Command}\n{string.Join('\n', run.Checks)}");

        // A sweep promises nothing: it counts what the blocked members cause.
        Assert.True(run.Checks.Count > 0 || run["deaths_of_faulty"] > 0);
    }
}
