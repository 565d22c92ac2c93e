using System.Globalization;
using Swim.Core.Primitives;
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
    /// <summary>Reads a line; null if it is none.</summary>
    public static MutantSeed? TryRead(string line) =>
        line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var bug, var scenario, var nodes, var seed, var checker, var when]
        && MutantHunt.Find(bug) is { } mutant
        && (Scenarios.Scenario.Find(scenario) is not null || FleetScenario.Find(scenario) is not null)
        && int.TryParse(nodes, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
        && ulong.TryParse(seed, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && when is "ci" or "release"
            ? new MutantSeed(mutant, scenario, count, number, checker, when == "ci")
            : null;

    /// <summary>What the checker holds against the run with the bug; null if it sees nothing.</summary>
    public string? Replay() => Broken(Mutant).FirstOrDefault(broken => broken.Key == Checker).Value;

    /// <summary>The first promise that the same run breaks without the bug; null for none.</summary>
    public string? ReplayWithoutBug() => Broken(Mutant.None).Select(static broken => $"{broken.Key}: {broken.Value}").FirstOrDefault();

    /// <summary>Its line.</summary>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture, $"{Mutant,-27} {Scenario,-16} {Nodes,3} {Seed,4}  {Checker,-34} {(IsInCi ? "ci" : "release")}");

    private IEnumerable<KeyValuePair<string, string>> Broken(Mutant planted)
    {
        if (Scenarios.Scenario.Find(Scenario) is { } scenario)
            return ScenarioRunner.Run(new RunSpec(scenario, Nodes, Seed) { Bug = planted, StopsAt = Checker }).Broken;
        var run = InjectedBugs.Run(planted, () => FleetScenario.Find(Scenario)!.Run(Nodes, Seed, Baseline.Ours));
        return run.Checks.Where(static check => check.Value is not null)
            .Select(static check => KeyValuePair.Create(check.Key, check.Value!));
    }
}
