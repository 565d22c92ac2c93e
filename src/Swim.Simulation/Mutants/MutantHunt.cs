using System.Diagnostics;
using Swim.Core.Primitives;

namespace Swim.Simulation.Mutants;

/// <summary>Shows that the checkers see planted bugs. A run that breaks a promise without the bug too shows nothing.</summary>
internal static class MutantHunt
{
    /// <summary>The most runs that the search for a new seed may take.</summary>
    public const int RunsMax = 500;

    /// <summary>All bugs that need a stored seed, in the order of the list.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
        [.. Enum.GetValues<Mutant>().Except([Mutant.None, .. InjectedBugs.OfTurns, .. InjectedBugs.OfHistory, .. InjectedBugs.OfLongOperation])];

    /// <summary>The bug of that name, or null.</summary>
    public static Mutant? Find(string name)
    {
        foreach (var mutant in Enum.GetValues<Mutant>().Except([Mutant.None]))
        {
            if (string.Equals(mutant.ToString(), name, StringComparison.OrdinalIgnoreCase)) return mutant;
        }

        return null;
    }

    /// <summary>Replays the stored seed, and then the <paramref name="others"/> until the checker sees the bug.</summary>
    public static MutantVerdict Hunt(MutantSeed stored, IEnumerable<ulong> others)
    {
        var watch = Stopwatch.StartNew();
        var runs = 0;
        var faults = new List<string>();
        foreach (var seed in others.Where(seed => seed != stored.Seed).Prepend(stored.Seed))
        {
            runs++;
            var entry = stored with { Seed = seed };
            if (entry.Replay() is not { } seen) continue;
            if (entry.ReplayWithoutBug() is not { } fault) return new MutantVerdict(stored, entry, seen, runs, watch.Elapsed, faults);
            faults.Add($"seed {seed} fails without the bug: {fault}");
        }

        return new MutantVerdict(stored, null, $"{stored.Checker} saw nothing that the bug caused", runs, watch.Elapsed, faults);
    }
}

/// <summary>What became of one stored seed.</summary>
/// <param name="Stored">The entry as it was.</param>
/// <param name="Found">The same with the seed that shows the bug; null where none did.</param>
/// <param name="Detail">What the checker saw, or why the bug was not caught.</param>
/// <param name="Runs">How many seeds were tried.</param>
/// <param name="Real">How long that took.</param>
/// <param name="Faults">The seeds among them that fail without the bug too, in words: faults of the product.</param>
internal sealed record MutantVerdict(
    MutantSeed Stored, MutantSeed? Found, string Detail, int Runs, TimeSpan Real, IReadOnlyList<string> Faults)
{
    /// <summary>True when the checker saw the bug.</summary>
    public bool IsCaught => Found is not null;
}
