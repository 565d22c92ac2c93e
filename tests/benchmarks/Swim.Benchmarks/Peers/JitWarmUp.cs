using System.Diagnostics;

namespace Swim.Benchmarks.Peers;

/// <summary>Repeats a round of load until the processes of a cluster have nearly stopped compiling.</summary>
internal static class JitWarmUp
{
    private const double JitShareMax = 0.04;

    // Optimization starts late and comes in waves, so one quiet round proves little.
    private const int QuietRoundsNeeded = 3;

    // Each process compiles the same code, and all of them share the cores.
    private static readonly TimeSpan LimitPerProcess = TimeSpan.FromSeconds(60);

    public static TimeSpan RoundLength { get; } = TimeSpan.FromSeconds(3);

    /// <summary>Returns false, and prints a warning, if the processes were still compiling at the time limit.</summary>
    public static async Task<bool> RunAsync(IReadOnlyList<LoadProcess> processes, Func<Task> runRound, TimeSpan? limit = null)
    {
        limit ??= LimitPerProcess * processes.Count;
        var clock = Stopwatch.StartNew();
        var (quietRounds, share) = (0, 0.0);
        do
        {
            var before = ReadCpu();
            await runRound();
            var used = ReadCpu() - before;
            share = used.Jit / used.Total;

            // Only Linux reports the time of each thread. Elsewhere, the warm-up lasts until the limit.
            quietRounds = OperatingSystem.IsLinux() && share < JitShareMax ? quietRounds + 1 : 0;
        }
        while (quietRounds < QuietRoundsNeeded && clock.Elapsed < limit);

        var isWarm = quietRounds == QuietRoundsNeeded;
        var outcome = isWarm ? "The warm-up finished" : "WARNING: The warm-up reached its time limit";
        await Console.Error.WriteLineAsync(FormattableString.Invariant(
            $"{outcome} after {clock.Elapsed.TotalSeconds:0} s. JIT compilation took {100 * share:0.0}% of the last round's CPU time."));
        return isWarm;

        CpuTimes ReadCpu() => CpuTimes.Sum(processes.Select(static process => process.ReadCpu()));
    }
}
