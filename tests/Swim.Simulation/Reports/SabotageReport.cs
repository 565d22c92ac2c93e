using Swim.Simulation.Scenarios;

namespace Swim.Simulation.Reports;

/// <summary>Reports whether the checkers noticed each sabotage.</summary>
internal static class SabotageReport
{
    private const int RequiredPercent = 95;

    public static void Write(TextWriter to, RunResult run)
    {
        var result = run.Sabotage!;
        var victim = result.Victim is null ? "" : $": {result.Victim}";
        to.WriteLine($"{result.Label,-9} {run.Spec.Scenario.Name} seed {run.Spec.Seed}, {run.Spec.Nodes} nodes{victim}");
        foreach (var (name, violation) in run.Broken) to.WriteLine($"     {name}: {violation}");
        if (result.IsCaught || !result.HasTakenEffect) return;
        to.WriteLine($"     excuses used: {string.Join(", ", run.Excuses.Keys.DefaultIfEmpty("none"))}");
        to.WriteLine($"     again: {run.Spec.Command}");
    }

    public static void WriteSum(TextWriter to, IReadOnlyList<RunResult> runs)
    {
        foreach (var scenario in runs.GroupBy(static run => run.Spec.Scenario.Name))
        {
            var (caught, effective) = Count(scenario);
            to.WriteLine($"{runs[0].Spec.Sabotage!.Name} in {scenario.Key}: caught in {caught} of {effective} runs where it took effect");
        }
    }

    /// <summary>True if the sabotage took effect in each scenario, and was caught often enough.</summary>
    public static bool Passes(IReadOnlyList<RunResult> runs) => runs.GroupBy(static run => run.Spec.Scenario.Name).Select(Count)
        .All(static count => count.Effective > 0 && count.Caught * 100 >= count.Effective * RequiredPercent);

    private static (int Caught, int Effective) Count(IEnumerable<RunResult> runs) =>
        (runs.Count(static run => run.Sabotage!.IsCaught), runs.Count(static run => run.Sabotage!.HasTakenEffect));
}
