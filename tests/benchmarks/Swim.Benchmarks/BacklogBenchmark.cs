using System.Diagnostics;
using Swim.Client;
using Swim.V1;

namespace Swim.Benchmarks;

/// <summary>
/// Three nodes with 100,000 and then 1,000,000 queued tasks, in workflows of 1,000 whose documents all differ: memory, and how fast tasks
/// are accepted and run. While the queue is filled, long tasks have all slots.
/// </summary>
internal sealed class BacklogBenchmark(SwimClient client, int slots, IReadOnlyList<int> processes)
{
    private const int OfWorkflow = 1_000;
    private const int TimedWorkflows = 30;
    private const string Critical = "\"priority\":\"critical\"";
    private readonly Queue<string> _queued = [];
    private int _documents;

    public async Task<IReadOnlyList<Measure>> RunAsync()
    {
        await MeasureAsync(0).ConfigureAwait(false);
        var (small, large) = (await MeasureAsync(100_000).ConfigureAwait(false), await MeasureAsync(1_000_000).ConfigureAwait(false));
        return [.. small, .. large, new("rate_kept", large[0].Value / small[0].Value, "x", Better.Higher, Target: 0.7, Limit: 1)];
    }

    private async Task<Measure[]> MeasureAsync(int tasks)
    {
        var blocker = await client.SubmitAsync(FlatDocument.Of(processes.Count * slots, 3_000_000, Critical)).ConfigureAwait(false);
        var accepted = await FillAsync((tasks / OfWorkflow) + TimedWorkflows + 2).ConfigureAwait(false);
        var releasedUnixMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        await client.CancelAsync(blocker.WorkflowId).ConfigureAwait(false);
        var rate = await RateAsync(releasedUnixMs).ConfigureAwait(false);
        var urgent = await client.RunAsync(FlatDocument.Of(1, 0, Critical)).ConfigureAwait(false);
        return
        [
            new($"q{tasks}/run", rate, "1/s", Better.Higher),
            new($"q{tasks}/accepted", accepted, "1/s", Better.Higher),
            new($"q{tasks}/urgent", urgent.FinishedUnixMs - urgent.CreatedUnixMs, "ms", Better.Lower),
            new($"q{tasks}/peak_memory", processes.Max(PeakOf) >> 20, "MiB", Better.Lower),
        ];
    }

    private async Task<double> FillAsync(int workflows)
    {
        var (watch, before) = (Stopwatch.StartNew(), _queued.Count);
        while (_queued.Count < workflows)
        {
            var submitted = await client.SubmitAsync(FlatDocument.Of(OfWorkflow, 0, $"\"name\":\"w{++_documents}\""))
                .ConfigureAwait(false);
            _queued.Enqueue(submitted.WorkflowId);
        }

        return (workflows - before) * OfWorkflow / watch.Elapsed.TotalSeconds;
    }

    private async Task<double> RateAsync(long releasedUnixMs)
    {
        var runs = new List<Workflow>();
        while (runs.Count < TimedWorkflows + 2) runs.Add(await client.WaitAsync(_queued.Dequeue()).ConfigureAwait(false));
        if (runs.Exists(static run => run.State != WorkflowState.Succeeded)) throw new InvalidOperationException("A workflow failed.");

        // Some workflows may have finished before the long tasks took the slots. Counting them would include the time to fill the queue.
        var finishes = runs.Select(static run => run.FinishedUnixMs).Where(time => time >= releasedUnixMs).Order().ToList();
        return (finishes.Count - 1) * OfWorkflow * 1_000.0 / (finishes[^1] - finishes[0]);
    }

    private static long PeakOf(int id)
    {
        using var process = Process.GetProcessById(id);
        return process.PeakWorkingSet64;
    }
}
