using Swim.Simulation.Reports;
using Swim.Simulation.Sabotage;
using Swim.Simulation.Scenarios;
using Xunit;

namespace Swim.Simulation.Tests.Checkers;

/// <summary>The checkers notice each kind of sabotage.</summary>
public sealed class SabotageTests
{
    [Theory]
    [Trait("Speed", "Long")]
    [InlineData("lose-run", "everything", "NoLiveLoss")]
    [InlineData("lose-run", "everything", "AcknowledgedWorkEnds")]
    [InlineData("lose-run", "methods", "RunsEnd")]
    [InlineData("lose-signal", "methods", "AcknowledgedChangesHold")]
    [InlineData("lose-signal", "methods", "EventsCountOnce")]
    [InlineData("double-effect", "everything", "EffectHasOneKey")]
    [InlineData("double-effect", "methods", "StepHasOneKey")]
    [InlineData("skip-tick", "everything", "EachTickRuns")]
    [InlineData("ignore-cancel", "everything", "AcknowledgedChangesHold")]
    [InlineData("skip-undo", "everything", "BalancedOrReported")]
    [InlineData("skip-undo", "methods", "RunsBalancedOrReported")]
    public void A_checker_catches_its_sabotage_without_help_from_the_others(string kind, string scenario, string checker)
    {
        var whole = Scenario.Find(scenario)!;
        var alone = whole with { Plan = (prng, nodes) => WithOnly(checker, whole.Plan(prng, nodes)) };
        var specs = Enumerable.Range(1, 30).Select(seed => new RunSpec(alone, 1, (ulong)seed) { Sabotage = SabotageKind.Find(kind) });

        // Some victims are another checker's responsibility.
        var caught = specs.Select(static spec => ScenarioRunner.Run(spec)).First(static run => run.Sabotage!.IsCaught);

        Assert.Contains(checker, caught.Sabotage!.CaughtBy);
        Assert.Empty(ScenarioRunner.Run(caught.Spec with { Sabotage = null }).Broken);
    }

    [Fact]
    public void The_kind_ignores_case_and_the_scenario_defaults_to_everything() => Assert.Equal(
        "./scripts/sim.sh --scenario everything --nodes 2 --seed 5 --sabotage lose-run",
        CommandLine.TryRead(["--sabotage", "Lose-Run"], out _)!.Spec(5).Command);

    [Theory]
    [InlineData("--sabotage nothing", "cannot be read")]
    [InlineData("--sabotage lose-run --scenario mixed", "needs --scenario everything or methods.")]
    [InlineData("--sabotage skip-tick --scenario methods", "needs --scenario everything.")]
    [InlineData("--sabotage lose-run --shrink", "can't be combined")]
    public void An_impossible_sabotage_is_rejected(string line, string message)
    {
        Assert.Null(CommandLine.TryRead(line.Split(' '), out var error));
        Assert.Contains(message, error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(95, 5, true)]
    [InlineData(94, 6, false)]
    [InlineData(0, 0, false)]
    public void A_sweep_passes_if_it_catches_95_percent_of_what_took_effect(int caught, int missed, bool passes)
    {
        var run = ScenarioRunner.Run(Scenario.Find("join")!, 1, 1);
        SabotageResult[] results =
        [
            .. Enumerable.Repeat(new SabotageResult("job", HasTakenEffect: true, ["NoLiveLoss"]), caught),
            .. Enumerable.Repeat(new SabotageResult("job", HasTakenEffect: true, []), missed),
            new("job", HasTakenEffect: false, ["NoLiveLoss"]),
        ];

        Assert.Equal(passes, SabotageReport.Passes([.. results.Select(result => run with { Sabotage = result })]));
    }

    // RunsEnd stays, because it keeps the simulation going until the runs can be judged.
    private static ScenarioPlan WithOnly(string checker, ScenarioPlan plan) => plan with
    {
        Checkers = work => [.. plan.Checkers(work).Where(one => one.Name == checker || (plan.Features is null && one.Name == "RunsEnd"))],
    };
}
