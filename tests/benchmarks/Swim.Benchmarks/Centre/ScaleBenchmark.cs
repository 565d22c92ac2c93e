using Swim.Simulation.Experiments;
using Swim.Simulation.Nodes;

namespace Swim.Benchmarks.Centre;

/// <summary>
/// What a node costs in ever larger simulated clusters with the same load on each node, up to the largest that takes the simulator
/// at most ten minutes of processor time, and half of the machine's memory.
/// </summary>
internal static class ScaleBenchmark
{
    private const int CallersEach = 2;
    private const int WorkflowsEach = 20;
    private const int KindsShown = 4;

    // Twice the nodes take the simulator up to five times the time and memory: each of them has a ring of all.
    private const int GrowthByDoubling = 5;
    private static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Resting = TimeSpan.FromSeconds(10);
    private static readonly int[] Sizes = [10, 100, 200, 400, 800, 1_600, 3_200];

    public static IEnumerable<Measure> Run(ProcessorCosts costs)
    {
        foreach (var nodes in Sizes)
        {
            var start = Environment.CpuUsage.TotalTime;
            var trial = new LoadTrial(1, nodes, hasCentre: false, costs, WorkflowBenchmark.Document);
            var measures = MeasuresOf(trial, nodes, costs);
            var bytes = GC.GetTotalMemory(forceFullCollection: true);
            GC.KeepAlive(trial);
            var took = Environment.CpuUsage.TotalTime - start;
            foreach (var measure in measures) yield return measure;
            yield return new($"scale/n{nodes}/simulated_in", took.TotalSeconds, "s", Better.Lower);
            yield return new($"scale/n{nodes}/simulator_memory", bytes >> 20, "MiB", Better.Lower);
            if (took * GrowthByDoubling > TimeMax || bytes * GrowthByDoubling > GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2) yield break;
        }
    }

    private static List<Measure> MeasuresOf(LoadTrial trial, int nodes, ProcessorCosts costs)
    {
        var id = $"scale/n{nodes}/";
        var rest = trial.Rest(Resting);
        var load = trial.Run(CallersEach * nodes, WorkflowsEach * nodes);
        var perNodeSecond = nodes * rest.Elapsed.TotalSeconds;
        return
        [
            new(id + "wf_per_node_s", load.Rate / nodes, "wf/s", Better.Higher),
            new(id + "p50_ms", new Distribution(load.Times).At(0.5), "ms", Better.Lower),
            new(id + "cpu_per_wf", load.WorkAt(costs).TotalMilliseconds / load.Times.Count, "ms", Better.Lower),
            new(id + "messages_per_wf", (double)load.Sent.Values.Sum() / load.Times.Count, "1", Better.Lower),
            .. MostSent(id + "per_wf/", load, load.Times.Count, "1"),
            new(id + "rest/messages", rest.Sent.Values.Sum() / perNodeSecond, "/node/s", Better.Lower),
            .. MostSent(id + "rest/", rest, perNodeSecond, "/node/s"),
        ];
    }

    private static IEnumerable<Measure> MostSent(string id, LoadFigures run, double per, string unit) =>
        run.Sent.OrderByDescending(static kind => kind.Value).Take(KindsShown)
            .Select(kind => new Measure(id + kind.Key, kind.Value / per, unit, Better.Lower));
}
