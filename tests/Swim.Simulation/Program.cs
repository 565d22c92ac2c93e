using System.Collections.Concurrent;
using System.Diagnostics;
using Swim.Core.Primitives;
using Swim.Simulation.Membership;
using Swim.Simulation.Reports;
using Swim.Simulation.Scenarios;
using Swim.Simulation.Shrinking;

namespace Swim.Simulation;

/// <summary>The command <c>swim-sim</c>. Exit codes: 0 every promise held in every run, 1 not so, 2 the command line is wrong.</summary>
internal static class Program
{
    private const string NoAssertionsFlag = "--no-assertions";

    /// <summary>Runs it.</summary>
    public static int Main(string[] args)
    {
        if (args is ["--help" or "-h"])
        {
            Console.Out.WriteLine(CommandLine.Usage);
            Console.Out.WriteLine(FleetCommand.Usage);
            return 0;
        }

        if (args.Contains(NoAssertionsFlag))
        {
            AppContext.SetSwitch(Assertions.SwitchName, false);
            args = [.. args.Where(static argument => argument != NoAssertionsFlag)];
        }

        if (args is ["--runs", var file]) return RunListed(file);
        if (args.Contains(FleetCommand.Flag)) return FleetCommand.Run(args, Console.Out, Console.Error);
        if (CommandLine.TryRead(args, out var fault) is not { } line)
        {
            Console.Error.WriteLine(CommandLine.Usage);
            Console.Error.WriteLine(fault);
            return 2;
        }

        if (line.HuntTime is { } time) return Hunt(line, time);
        if (line.Shrinks) return Shrink(line, line.Spec(line.First));
        var watch = Stopwatch.StartNew();
        var runs = RunAll([line]);
        var isSabotage = runs[0].Sabotage is not null;
        if (isSabotage) SabotageReport.WriteSum(Console.Out, runs);
        else if (runs.Count > 1) TextReport.WriteSum(Console.Out, runs, watch.Elapsed);
        if (line.Json) Console.Out.WriteLine(JsonReport.Line(runs));
        return (isSabotage ? SabotageReport.Passes(runs) : runs.All(run => run.IsOk)) ? 0 : 1;
    }

    // One process serves all the lines, because compiling the simulator's code takes longer than most runs.
    private static int RunListed(string file)
    {
        var lines = new List<CommandLine>();
        foreach (var text in File.ReadLines(file))
        {
            if (CommandLine.TryRead(text.Split(' ', StringSplitOptions.RemoveEmptyEntries), out var error) is not { } line)
            {
                Console.Error.WriteLine($"{file}: {text}: {error}");
                return 2;
            }

            lines.Add(line);
        }

        var watch = Stopwatch.StartNew();
        var runs = RunAll(lines);
        TextReport.WriteSum(Console.Out, runs, watch.Elapsed);
        return runs.Count > 0 && runs.All(static run => run.IsOk) ? 0 : 1;
    }

    private static int Hunt(CommandLine line, TimeSpan time)
    {
        var watch = Stopwatch.StartNew();
        var first = line.HasSeeds ? line.First : StableHash.Of((ulong)Stopwatch.GetTimestamp(), (ulong)Environment.ProcessId) >> 24;
        Console.Out.WriteLine($"hunting from seed {first}");
        var runs = SeedHunt.Run(line.Spec, first, () => watch.Elapsed < time);
        TextReport.WriteSum(Console.Out, runs, watch.Elapsed);
        if (runs is not [.., { IsOk: false } failed])
        {
            if (line.Json) Console.Out.WriteLine(JsonReport.Line(runs));
            return 0;
        }

        TextReport.Write(Console.Out, failed);
        return Shrink(line, failed.Spec);
    }

    private static int Shrink(CommandLine line, RunSpec spec)
    {
        var shrinker = new Shrinker(spec, static smaller => Console.Out.WriteLine($"still fails: {ShrinkReport.SizeOf(smaller)}"));
        var smallest = shrinker.Shrink(out var whole);
        if (!whole.IsOk) Console.Out.WriteLine($"from {ShrinkReport.SizeOf(whole)}, by {shrinker.Runs} runs:");
        TextReport.Write(Console.Out, smallest);
        if (line.Json) Console.Out.WriteLine(ShrinkReport.Line(whole, smallest, shrinker.Runs));
        return whole.IsOk ? 0 : 1;
    }

    // Runs share nothing, so that many of them use every core. Whoever is free takes the next seed: no core waits for another, and each run is
    // told of soon, in the order of the seeds.
    private static List<RunResult> RunAll(List<CommandLine> lines)
    {
        var specs =
            from line in lines
            from scenario in line.Scenarios
            from seed in line.Seeds
            select (Line: line, Spec: (line with { Scenarios = [scenario] }).Spec(seed));
        var runs = new List<RunResult>();
        foreach (var run in Partitioner.Create(specs, EnumerablePartitionerOptions.NoBuffering).AsParallel().AsOrdered()
            .WithMergeOptions(ParallelMergeOptions.NotBuffered).Select(static run => RunOne(run.Line, run.Spec)))
        {
            if (run.Sabotage is null) TextReport.Write(Console.Out, run);
            else SabotageReport.Write(Console.Out, run);
            runs.Add(run);
        }

        return runs;
    }

    private static RunResult RunOne(CommandLine line, RunSpec spec)
    {
        var watch = Stopwatch.StartNew();
        var run = ScenarioRunner.Run(spec, line.Trace ? cluster => new TraceWriter(cluster, Console.Error).Attach() : null);
        return run with { Real = watch.Elapsed };
    }
}
