using System.Collections.Concurrent;
using Swim.Simulation.Scenarios;

namespace Swim.Simulation.Shrinking;

/// <summary>Tries one seed after another until a run fails or the time is over.</summary>
internal static class SeedHunt
{
    private static readonly int[] UsualSizes = [1, 2, 3, 5];

    /// <summary>Gives the number of nodes for a seed, where the command line names none.</summary>
    public static int NodesFor(ulong seed) => UsualSizes[seed % (ulong)UsualSizes.Length];

    /// <summary>Gives the runs in the order of their seeds. Only the last one can have failed.</summary>
    public static List<RunResult> Run(Func<ulong, RunSpec> specOf, ulong first, Func<bool> hasTime)
    {
        var runs = new List<RunResult>();
        var isFound = false;
        var seeds = Enumerable.InfiniteSequence(first, 1UL).TakeWhile(_ => !Volatile.Read(ref isFound) && hasTime());
        foreach (var run in Partitioner.Create(seeds, EnumerablePartitionerOptions.NoBuffering).AsParallel().AsOrdered()
            .WithMergeOptions(ParallelMergeOptions.NotBuffered).Select(seed => ScenarioRunner.Run(specOf(seed))))
        {
            if (isFound) continue;
            runs.Add(run);
            Volatile.Write(ref isFound, !run.IsOk);
        }

        return runs;
    }
}
