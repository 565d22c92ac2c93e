using System.Globalization;
using Swim.Core.Primitives;
using Swim.Simulation.Everything;
using Swim.Simulation.Membership;
using Swim.Simulation.Scenarios;

namespace Swim.Simulation.Mutants;

/// <summary>A run in which a checker sees a planted bug: one line of <see cref="SeedFile"/>.</summary>
/// <param name="Mutant">The bug.</param>
/// <param name="Scenario">The name of a scenario of whole nodes, or of membership alone.</param>
/// <param name="Nodes">How many nodes.</param>
/// <param name="Seed">The seed.</param>
/// <param name="Checker">The promise that the bug breaks.</param>
/// <param name="IsInCi">True: the tests replay it. The others are replayed before a release.</param>
internal sealed record MutantSeed(Mutant Mutant, string Scenario, int Nodes, ulong Seed, string Checker, bool IsInCi)
{
    /// <summary>
    /// The features that <c>everything</c> has gained since the seed was found, with commas. They would make it another run.
    /// </summary>
    public string Without { get; init; } = "";

    /// <summary>Reads a line; null if it is none.</summary>
    public static MutantSeed? TryRead(string line) =>
        line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            is [var bug, var scenario, var nodes, var seed, var checker, var when, .. var rest]
        && rest.Length <= 1 && FeaturesIn(string.Concat(rest)) is not null
        && MutantHunt.Find(bug) is { } mutant
        && (Scenarios.Scenario.Find(scenario) is not null || FleetScenario.Find(scenario) is not null)
        && int.TryParse(nodes, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
        && ulong.TryParse(seed, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && when is "ci" or "release"
            ? new MutantSeed(mutant, scenario, count, number, checker, when == "ci") { Without = string.Concat(rest) }
            : null;

    /// <summary>What the checker holds against the run with the bug; null if it sees nothing.</summary>
    public string? Replay() => Broken(Mutant).FirstOrDefault(broken => broken.Key == Checker).Value;

    /// <summary>The first promise that the same run breaks without the bug; null for none.</summary>
    public string? ReplayWithoutBug() => Broken(Mutant.None).Select(static broken => $"{broken.Key}: {broken.Value}").FirstOrDefault();

    /// <summary>Its line.</summary>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Mutant,-27} {Scenario,-16} {Nodes,3} {Seed,4}  {Checker,-34} {(IsInCi ? "ci" : "release"),-7} {Without}")
        .TrimEnd();

    private static List<Feature>? FeaturesIn(string names)
    {
        var features = new List<Feature>();
        foreach (var name in names.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            if (!Enum.TryParse<Feature>(name, out var feature)) return null;
            features.Add(feature);
        }

        return features;
    }

    private IEnumerable<KeyValuePair<string, string>> Broken(Mutant planted)
    {
        if (Scenarios.Scenario.Find(Scenario) is { } scenario)
        {
            var spec = new RunSpec(scenario, Nodes, Seed) { Bug = planted, StopsAt = Checker, Without = FeaturesIn(Without)! };
            return ScenarioRunner.Run(spec).Broken;
        }

        var run = InjectedBugs.Run(planted, () => FleetScenario.Find(Scenario)!.Run(Nodes, Seed, Baseline.Ours));
        return run.Checks.Where(static check => check.Value is not null)
            .Select(static check => KeyValuePair.Create(check.Key, check.Value!));
    }
}
