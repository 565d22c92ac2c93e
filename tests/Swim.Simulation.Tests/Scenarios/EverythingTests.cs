using Swim.Simulation.Everything;
using Swim.Simulation.Reports;
using Swim.Simulation.Scenarios;
using Swim.Simulation.Shrinking;
using Swim.Simulation.Tests.Shrinking;
using Xunit;

namespace Swim.Simulation.Tests.Scenarios;

/// <summary>The tools around the scenario. Its seeds run in eng/sweeps.sh.</summary>
public sealed class EverythingTests
{
    [Fact]
    public void A_few_hundred_seeds_draw_every_feature()
    {
        var drawn = Enumerable.Range(1, 300).SelectMany(static seed => new Recipe((ulong)seed, 1 + (seed % 3), []).Features);

        Assert.Equal(Enum.GetValues<Feature>(), drawn.Distinct().Order());
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void The_command_of_a_run_without_some_features_repeats_it()
    {
        var run = ScenarioRunner.Run(Line("--scenario everything --without keys,HISTORY").Spec(5));

        var again = ScenarioRunner.Run(Line(run.Spec.Command["./scripts/sim.sh ".Length..]).Spec(5));

        Assert.Equal(2, run.Spec.Nodes);
        Assert.Equal(run.TraceHash, again.TraceHash);
        Assert.Empty(run.Features!.Intersect([Feature.Keys, Feature.History]));
    }

    [Theory]
    [InlineData("--scenario everything --without Nothing", "cannot be read")]
    [InlineData("--scenario mixed --without Keys", "--without is for")]
    [InlineData("--scenario everything --minutes 0", "cannot be read")]
    [InlineData("--scenario everything --minutes 1 --seeds 1-5", "--minutes is for")]
    public void A_wrong_command_line_is_named(string line, string words)
    {
        Assert.Null(CommandLine.TryRead(line.Split(' '), out var fault));
        Assert.Contains(words, fault, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_hunt_ends_with_the_first_seed_that_fails()
    {
        var spec = new RunSpec(Scenario.Find("restart")!, 2, 0);
        var left = 50;
        var failing = spec with { Scenario = NoCrashChecker.AddTo(spec.Scenario) };

        var runs = SeedHunt.Run(seed => (seed < 9 ? spec : failing) with { Seed = seed }, 7, () => left-- > 0);

        Assert.Equal([(7UL, true), (8UL, true), (9UL, false)], runs.Select(static run => (run.Spec.Seed, run.IsOk)));
    }

    [Fact]
    public void A_sweep_tells_its_excuses_and_what_never_met()
    {
        var run = ScenarioRunner.Run(Scenario.Find("join")!, 1, 1) with { Excuses = new Dictionary<string, long> { ["TickMissed"] = 2 } };
        using var report = new StringWriter();

        SweepReport.Write(report, [With("Keys", "Sagas"), With("Keys", "History")]);

        var lines = $"{report}".Split(Environment.NewLine);
        Assert.Contains("excuse TickMissed: 4 times in 2 runs (docs/guide/schedules.md)", lines);
        Assert.Equal(["History never met: Sagas"], lines.Where(static line => line.Contains("never met", StringComparison.Ordinal)));

        RunResult With(params string[] covered) => run with { Covered = covered.ToHashSet() };
    }

    private static CommandLine Line(string text) => CommandLine.TryRead(text.Split(' '), out _)!;
}
