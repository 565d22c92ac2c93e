using Swim.Simulation.Experiments;
using Swim.Simulation.Nodes;
using Swim.Simulation.Scenarios;
using Xunit;

namespace Swim.Simulation.Tests.Scenarios;

/// <summary>Clusters with a centre, and what doing without one gains.</summary>
public sealed class CentreRuns
{
    private const string Document = """
        {"name":"two","tasks":[
        {"id":"a","tool":"builtin:echo","arguments":{"value":1}},
        {"id":"b","tool":"builtin:echo","arguments":{"value":"$OUTPUT[a]"}}]}
        """;

    private static readonly ProcessorCosts Costs = new(TimeSpan.FromMicroseconds(30), TimeSpan.FromMicroseconds(60));

    [Theory]
    [InlineData("centre", 1)]
    [InlineData("centre", 2)]
    [InlineData("centre-lost", 1)]
    [Trait("Speed", "Long")]
    public void Nothing_is_lost_when_a_centre_comes_and_goes(string scenario, ulong seed) =>
        Assert.Empty(ScenarioRunner.Run(Scenario.Find(scenario)!, 5, seed).Broken);

    [Fact]
    [Trait("Speed", "Long")]
    public void Throughput_grows_with_the_nodes_unless_one_plans_for_all()
    {
        var ofEight = RateOf(8, hasCentre: false);
        Assert.InRange(RateOf(24, hasCentre: false) / ofEight, 2, 3.3);
        Assert.InRange(RateOf(24, hasCentre: true) / ofEight, 0.1, 0.5);
    }

    private static double RateOf(int nodes, bool hasCentre) => new LoadTrial(1, nodes, hasCentre, Costs, Document).Run(600, 1_200).Rate;
}
