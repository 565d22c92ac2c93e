using Swim.Simulation.Experiments;
using Swim.Simulation.Nodes;

namespace Swim.Benchmarks.Centre;

/// <summary>
/// Small workflows on simulated clusters with and without a centre. The method is in docs/internals/benchmarks.md.
/// </summary>
internal static class CentreBenchmark
{
    private const int InFlight = 1_000;
    private const int Workflows = 10_000;
    private const int WorkflowsAlone = 200;
    private static readonly int[] Sizes = [10, 30, 100];

    public static IEnumerable<Measure> Run(ProcessorCosts costs)
    {
        (int Nodes, double Rate)? smaller = null;
        foreach (var nodes in Sizes)
        {
            var equal = Runs.Of(nodes, hasCentre: false, costs);
            var central = Runs.Of(nodes, hasCentre: true, costs);
            foreach (var measure in Compare(nodes, equal, central)) yield return measure;
            if (smaller is { } before)
                yield return new($"n{nodes}/rate_to_n{before.Nodes}", equal.Loaded.Rate / before.Rate, "x", Better.Higher, 1, (double)nodes / before.Nodes);
            smaller = (nodes, equal.Loaded.Rate);
        }
    }

    private static IEnumerable<Measure> Compare(int nodes, Runs equal, Runs central) =>
    [
        new($"n{nodes}/wf_per_s", equal.Loaded.Rate, "wf/s", Better.Higher),
        new($"n{nodes}/centre/wf_per_s", central.Loaded.Rate, "wf/s", Better.Higher),
        new($"n{nodes}/p50_ms", At(equal.Loaded, 0.5), "ms", Better.Lower, Target: 100),
        new($"n{nodes}/centre/p50_ms", At(central.Loaded, 0.5), "ms", Better.Lower),
        new($"n{nodes}/p99_ms", At(equal.Loaded, 0.99), "ms", Better.Lower),
        new($"n{nodes}/centre/p99_ms", At(central.Loaded, 0.99), "ms", Better.Lower),
        new($"n{nodes}/latency_saved", Saved(equal.Loaded, central.Loaded), "%", Better.Higher, Target: 50),
        new($"n{nodes}/messages_per_wf", Messages(equal.Loaded), "1", Better.Lower, Target: 1_000),
        new($"n{nodes}/centre/messages_per_wf", Messages(central.Loaded), "1", Better.Lower),
        new($"n{nodes}/alone/p50_ms", At(equal.Alone, 0.5), "ms", Better.Lower, Target: 100),
        new($"n{nodes}/alone/centre/p50_ms", At(central.Alone, 0.5), "ms", Better.Lower),
        new($"n{nodes}/alone/latency_saved", Saved(equal.Alone, central.Alone), "%", Better.Higher, Target: 50),
    ];

    private static double At(LoadFigures run, double share) => new Distribution(run.Times).At(share);

    private static double Saved(LoadFigures equal, LoadFigures central) => 100 * (1 - (At(equal, 0.5) / At(central, 0.5)));

    private static double Messages(LoadFigures run) => (double)run.Sent.Values.Sum() / run.Times.Count;

    private sealed record Runs(LoadFigures Alone, LoadFigures Loaded)
    {
        public static Runs Of(int nodes, bool hasCentre, ProcessorCosts costs)
        {
            var trial = new LoadTrial(1, nodes, hasCentre, costs, WorkflowBenchmark.Document);
            return new Runs(trial.Run(1, WorkflowsAlone), trial.Run(InFlight, Workflows));
        }
    }
}
