using Swim.Simulation.Checkers;
using Swim.Simulation.Everything;
using Swim.Simulation.Evidence;
using Swim.Simulation.Scenarios;

namespace Swim.Simulation.Reports;

/// <summary>Tells what many runs have not shown: which excuses the checkers used, and what never met in one run.</summary>
internal static class SweepReport
{
    private const int NamedMax = 8;

    public static void Write(TextWriter to, IReadOnlyList<RunResult> runs)
    {
        var uses = runs.SelectMany(static run => run.Excuses).ToLookup(static use => use.Key, static use => use.Value);
        foreach (var excuse in Excuse.All.Where(excuse => uses.Contains(excuse.Name)))
            to.WriteLine($"excuse {excuse.Name}: {uses[excuse.Name].Sum()} times in {uses[excuse.Name].Count()} runs ({excuse.Page})");
        WriteExposure(to, runs);
        if (runs.Select(static run => run.Covered).OfType<IReadOnlySet<string>>().ToList() is not [_, ..] covered) return;

        WriteList(to, "excuses never used", [.. Excuse.All.Select(static excuse => excuse.Name).Where(name => !uses.Contains(name))]);
        var reached = Coverage.All.Where(name => covered.Exists(run => run.Contains(name))).ToList();
        WriteList(to, "never reached", [.. Coverage.All.Except(reached)]);
        foreach (var (at, name) in reached.Index())
            WriteList(to, $"{name} never met",
                [.. reached.Take(at).Except(covered.Where(run => run.Contains(name)).SelectMany(static run => run))]);
    }

    private static void WriteExposure(TextWriter to, IReadOnlyList<RunResult> runs)
    {
        var counts = runs.SelectMany(static run => run.Exposed).ToLookup(static count => count.Key, static count => count.Value);
        var total = counts[Exposure.Total].Sum();
        foreach (var kind in counts.Where(static kind => kind.Key != Exposure.Total && kind.Sum() > 0))
            to.WriteLine($"exposure: {kind.Sum()} of {total} workflows ({100.0 * kind.Sum() / total:0.00}%) {kind.Key}");
    }

    private static void WriteList(TextWriter to, string title, List<string> names)
    {
        var more = names.Count > NamedMax ? $" and {names.Count - NamedMax} more" : "";
        if (names.Count > 0) to.WriteLine($"{title}: {string.Join(", ", names.Take(NamedMax))}{more}");
    }
}
