using System.Globalization;
using System.Text.Json.Nodes;
using Swim.Simulation.Mutants;

namespace Swim.Simulation.Reports;

/// <summary>What is written of planted bugs: a line of each for people, and an object for programs.</summary>
internal static class MutantReport
{
    /// <summary>One line.</summary>
    public static string Row(MutantVerdict verdict)
    {
        var word = !verdict.IsCaught ? "FAIL" : verdict.Found == verdict.Stored ? "ok  " : "new ";
        var entry = verdict.Found ?? verdict.Stored;
        return string.Create(CultureInfo.InvariantCulture, $"{word} {entry,-98} {verdict.Runs,3} tried, {verdict.Real.TotalSeconds:0.0} s");
    }

    /// <summary>All of them as one line of JSON.</summary>
    public static string Line(IReadOnlyList<MutantVerdict> verdicts) => new JsonObject
    {
        ["mutants"] = new JsonArray([.. verdicts.Select(Of)]),
        ["caught"] = verdicts.Count(static verdict => verdict.IsCaught),
        ["ok"] = verdicts.All(static verdict => verdict.IsCaught),
    }.ToJsonString();

    private static JsonObject Of(MutantVerdict verdict) => new()
    {
        ["mutant"] = verdict.Stored.Mutant.ToString(),
        ["caught"] = verdict.IsCaught,
        ["checker"] = verdict.Stored.Checker,
        ["detail"] = verdict.Detail,
        ["runs"] = verdict.Runs,
        ["scenario"] = verdict.Stored.Scenario,
        ["nodes"] = verdict.Stored.Nodes,
        ["seed"] = (verdict.Found ?? verdict.Stored).Seed,
    };
}
