using System.Diagnostics;
using Swim.Client;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Benchmarks;

/// <summary>
/// Large workflows with control flow on three nodes. Each case runs once at full size, and ten times at a tenth of it. Work that grows
/// with the square of the size would keep a tenth of the rate.
/// </summary>
internal sealed class FlowBenchmark(SwimClient client, IReadOnlyList<int> processes)
{
    private const int Parts = 10;
    private const int CallsAtOnce = 64;

    public async Task<IReadOnlyList<Measure>> RunAsync()
    {
        (string Name, int Size, Func<int, Task> RunAsync)[] cases =
        [
            ("foreach", 10_000, size => RunAsync(FlowDocuments.Loop(size))),
            ("fan_in", 1_000, size => RunAsync(FlowDocuments.FanIn(size))),
            ("chain", 1_000, size => RunAsync(FlowDocuments.Chain(size))),
            ("children", 1_000, size => RunAsync(FlowDocuments.Children(size))),
            ("waits", 10_000, ApproveElementsAsync),
            ("approvals", 10_000, ApproveWorkflowsAsync),
        ];
        var measures = new List<Measure>();
        foreach (var (name, size, run) in cases) measures.AddRange(await CompareAsync(name, size, run).ConfigureAwait(false));
        return [.. measures, new("peak_memory", OfNodes(static node => node.PeakWorkingSet64 >> 20).Max(), "MiB", Better.Lower, 1_024)];
    }

    private static Task ForEachAsync(int count, Func<int, CancellationToken, Task> call) =>
        Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = CallsAtOnce }, (at, cancel) => new(call(at, cancel)));

    private async Task<Measure[]> CompareAsync(string name, int size, Func<int, Task> run)
    {
        // Until then the runtime still compiles the code.
        await MeasureAsync(Parts, size / Parts, run).ConfigureAwait(false);
        var large = await MeasureAsync(1, size, run).ConfigureAwait(false);
        var small = await MeasureAsync(Parts, size / Parts, run).ConfigureAwait(false);
        return
        [
            new($"{name}/time", large.Seconds, "s", Better.Lower),
            new($"{name}/cpu_each", large.CpuMs / size, "ms", Better.Lower),
            new($"{name}/rate_kept", small.Seconds / large.Seconds, "x", Better.Higher),
            new($"{name}/rate_kept_cpu", small.CpuMs / large.CpuMs, "x", Better.Higher, Target: 0.5),
        ];
    }

    private async Task<(double Seconds, double CpuMs)> MeasureAsync(int times, int size, Func<int, Task> run)
    {
        var (watch, before) = (Stopwatch.StartNew(), CpuMs());
        for (; times > 0; times--) await run(size).WaitAsync(TimeSpan.FromMinutes(5)).ConfigureAwait(false);
        return (watch.Elapsed.TotalSeconds, CpuMs() - before);
    }

    private async Task RunAsync(FlowDocuments.Case workflow) =>
        await EndAsync(await SubmitAsync(workflow).ConfigureAwait(false), workflow).ConfigureAwait(false);

    private async Task ApproveElementsAsync(int size)
    {
        var workflow = FlowDocuments.Waits(size);
        var id = await SubmitAsync(workflow).ConfigureAwait(false);
        await ForEachAsync(size, (at, cancel) => SignalAsync(id, $"answer-{at}", at, cancel)).ConfigureAwait(false);
        await EndAsync(id, workflow).ConfigureAwait(false);
    }

    private async Task ApproveWorkflowsAsync(int size)
    {
        var (ids, workflow) = (new string[size], FlowDocuments.Approval);
        await ForEachAsync(size, async (at, _) => ids[at] = await SubmitAsync(workflow).ConfigureAwait(false)).ConfigureAwait(false);
        await ForEachAsync(size, (at, cancel) => SignalAsync(ids[at], "answer", at, cancel)).ConfigureAwait(false);
        await ForEachAsync(size, (at, _) => EndAsync(ids[at], workflow with { Output = at })).ConfigureAwait(false);
    }

    private async Task<string> SubmitAsync(FlowDocuments.Case workflow) =>
        (await client.SubmitAsync(new() { Format = "json", Document = workflow.Document }).ConfigureAwait(false)).WorkflowId;

    private Task<SignalWorkflowResponse> SignalAsync(string id, string name, int payload, CancellationToken cancel) =>
        client.SignalAsync(new SignalWorkflowRequest { WorkflowId = id, Name = name, PayloadJson = $"{payload}" }, cancel);

    private async Task EndAsync(string id, FlowDocuments.Case workflow)
    {
        var end = await client.WaitAsync(id).ConfigureAwait(false);
        if (end.State != WorkflowState.Succeeded || end.OutputJson != $"{workflow.Output}")
            throw new InvalidOperationException($"{id} is {end.State} with '{end.OutputJson}', and must succeed with {workflow.Output}.");
    }

    private double CpuMs() => OfNodes(static node => node.TotalProcessorTime.TotalMilliseconds).Sum();

    private IEnumerable<double> OfNodes(Func<Process, double> read) => processes.Select(id =>
    {
        using var process = Process.GetProcessById(id);
        return read(process);
    });
}
