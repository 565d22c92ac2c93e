using Swim.Client;
using Swim.Simulation.Nodes;

namespace Swim.Benchmarks.Centre;

/// <summary>Measures costs on real nodes, and then simulates clusters with them.</summary>
internal static class CentreCommand
{
    private static readonly Dictionary<string, Func<ProcessorCosts, IEnumerable<Measure>>> Parts = new()
    {
        ["compare"] = CentreBenchmark.Run,
        ["scale"] = ScaleBenchmark.Run,
    };

    /// <summary>Gives the exit code. <paramref name="processes"/>: that of the node that is alone, then those of the three.</summary>
    public static async Task<int> RunAsync(string commit, ServerAddress alone, ServerAddress ofThree, int[] processes, string[] wanted)
    {
        if (wanted.Except(Parts.Keys).FirstOrDefault() is { } odd)
        {
            await Console.Error.WriteLineAsync($"There is no part {odd}: {string.Join(", ", Parts.Keys)}.").ConfigureAwait(false);
            return 2;
        }

        var real = new RealCosts(
            await RealCosts.MeasureAsync(alone, processes[..1]).ConfigureAwait(false),
            await RealCosts.MeasureAsync(ofThree, processes[1..]).ConfigureAwait(false));
        var costs = real.Fit();
        List<Measure> measures =
        [
            new("real/n1/cpu_per_wf", real.OnOne.TotalMilliseconds, "ms", Better.Lower),
            new("real/n3/cpu_per_wf", real.OnThree.TotalMilliseconds, "ms", Better.Lower),
            new("cost/message", costs.Message.TotalMicroseconds, "us", Better.Lower),
            new("cost/cell", costs.Cell.TotalMicroseconds, "us", Better.Lower),
        ];
        await Console.Error.WriteLineAsync("The real nodes are measured. Simulating takes minutes.").ConfigureAwait(false);
        foreach (var measure in Parts.Where(part => wanted.Length == 0 || wanted.Contains(part.Key)).SelectMany(part => part.Value(costs)))
        {
            measures.Add(measure);
            await Console.Error.WriteLineAsync(FormattableString.Invariant($"  {measure.Id} {measure.Value:0.#}")).ConfigureAwait(false);
        }

        Report.Write(Console.Out, "centre", commit, measures);
        return measures.All(static measure => measure.IsReached) ? 0 : 1;
    }
}
