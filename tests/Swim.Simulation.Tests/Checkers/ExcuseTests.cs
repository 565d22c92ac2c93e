using Swim.Core.Tests.Tidy;
using Swim.Simulation.Checkers;
using Swim.Simulation.Scenarios;
using Xunit;

namespace Swim.Simulation.Tests.Checkers;

/// <summary>Excuses quote the manual, and count only where a promise needs them.</summary>
public sealed class ExcuseTests
{
    [Fact]
    public void Each_excuse_quotes_its_page_and_has_a_name_of_its_own()
    {
        Assert.Contains(Excuse.TwoSetsOfVoters, Excuse.All);
        Assert.Distinct(Excuse.All.Select(static excuse => excuse.Name));
        Assert.All(Excuse.All, static excuse => Assert.NotEmpty(Unwrapped(excuse.Sentence)));
        Assert.All(Excuse.All, static excuse => Assert.Contains(Unwrapped(excuse.Sentence), Unwrapped(Repository.Read(excuse.Page))));
    }

    [Fact]
    public void Equal_subjects_count_once_for_each_excuse()
    {
        var counts = new ExcuseCounts();

        Assert.All([1, 2, 1], tick => Assert.True(counts.Use(Excuse.TickMissed, ("nightly", tick))));
        counts.Use(Excuse.TickSkipped, ("nightly", 1));

        Assert.Equal(new Dictionary<string, long> { ["TickMissed"] = 2, ["TickSkipped"] = 1 }, counts.ByName);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_lone_node_without_faults_needs_no_excuse() => Assert.Empty(Run("split", 1, 1));

    private static string Unwrapped(string text) => string.Join(' ', text.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries));

    private static IReadOnlyDictionary<string, long> Run(string scenario, int nodes, ulong seed)
    {
        var spec = new RunSpec(Scenario.Find(scenario)!, nodes, seed);
        Simulator? cluster = null;
        Assert.Empty(ScenarioRunner.Run(spec, prepared => cluster = prepared).Broken);
        return cluster!.Excuses.ByName;
    }
}
