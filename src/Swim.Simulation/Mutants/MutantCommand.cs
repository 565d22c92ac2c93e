using System.Collections.Concurrent;
using Swim.Simulation.Reports;

namespace Swim.Simulation.Mutants;

/// <summary>The part of <c>swim-sim</c> that replays the stored seeds of planted bugs, and hunts for new ones.</summary>
internal static class MutantCommand
{
    /// <summary>Gives 0 if each bug that was asked for has an entry, and each of these entries was caught; else 1.</summary>
    public static int Run(CommandLine line, SeedFile file, TextWriter output)
    {
        var entries = file.Read().FindAll(entry => line.Mutants == MutantHunt.All || line.Mutants.Contains(entry.Mutant));
        var missing = line.Mutants.Except(entries.Select(static entry => entry.Mutant)).ToList();
        foreach (var mutant in missing) output.WriteLine($"FAIL {mutant} has no line in {SeedFile.InRepository}");
        var verdicts = new List<MutantVerdict>();
        foreach (var verdict in Partitioner.Create(entries, EnumerablePartitionerOptions.NoBuffering).AsParallel()
            .WithMergeOptions(ParallelMergeOptions.NotBuffered).Select(entry => MutantHunt.Hunt(entry, line.Hunts ? line.Seeds : [])))
        {
            output.WriteLine(MutantReport.Row(verdict));
            if (!verdict.IsCaught || line.Mutants.Count == 1) output.WriteLine($"     {verdict.Detail}");
            foreach (var fault in verdict.Faults) output.WriteLine($"     FAULT: {fault}");
            if (verdict.Found is { } found && found != verdict.Stored) file.Replace(verdict.Stored, found);
            verdicts.Add(verdict);
        }

        var failed = missing.Count + verdicts.Count(static verdict => !verdict.IsCaught);
        output.WriteLine($"{verdicts.Count(static verdict => verdict.IsCaught)} caught, {failed} not");
        if (failed > 0 && !line.Hunts) output.WriteLine("The same command with --hunt looks for new seeds.");
        if (line.Json) output.WriteLine(MutantReport.Line(verdicts));
        return failed == 0 ? 0 : 1;
    }
}
