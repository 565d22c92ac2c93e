using System.Diagnostics;
using System.Globalization;
using Swim.Client;
using Swim.Core.Tests.Execution;

namespace Swim.Benchmarks;

/// <summary>How long it takes to find a worker among many, and for a worker's progress to reach a client.</summary>
internal static class WorkersBenchmark
{
    private const int Tasks = 10_000;
    private const int WorkersPerKind = 10;

    public static async Task<IReadOnlyList<Measure>> RunAsync(string directory) =>
        [.. Match(1_000), .. Match(10_000), .. await HandlerProcess.WithClusterAsync(3, directory, ProgressAsync)];

    // All that the core does from a submission to its assignment, so more than matching. Every second task can use any worker.
    private static Measure[] Match(int workers)
    {
        var (node, kinds) = (new WorkerKernel(), workers / WorkersPerKind);
        for (var worker = 0; worker < workers; worker++) node.Connect(slots: 4, [$"c{worker % kinds}"]);
        // The first raises the language level.
        node.Ask(node.Submission());
        node.Pass(1_000);
        node.End(node.Assigned.Dequeue());
        var times = new Distribution(
            [.. Enumerable.Range(0, Tasks).Select(task => Assign(node, task % 2 == 0 ? "[]" : $"\"c{task / 2 % kinds}\""))]);
        return
        [
            new($"match/w{workers}/p50_ms", times.At(0.5), "ms", Better.Lower, 1),
            new($"match/w{workers}/p99_ms", times.At(0.99), "ms", Better.Lower, 1),
        ];
    }

    private static TimeSpan Assign(WorkerKernel node, string capabilities)
    {
        var submission = node.Submission(1, capabilities);
        var start = Stopwatch.GetTimestamp();
        node.Ask(submission);
        var took = Stopwatch.GetElapsedTime(start);
        node.End(node.Assigned.Dequeue());
        node.Pass(1);
        return took;
    }

    // Several workflows, so that several nodes plan.
    private static async Task<Measure[]> ProgressAsync(SwimClient client)
    {
        await FollowAsync(client);
        var times = new Distribution(
            (await Task.WhenAll(Enumerable.Range(0, 6).Select(_ => FollowAsync(client)))).SelectMany(static some => some));
        return [new("progress/p50_ms", times.At(0.5), "ms", Better.Lower, 100),
            new("progress/p99_ms", times.At(0.99), "ms", Better.Lower, 100)];
    }

    private static async Task<List<TimeSpan>> FollowAsync(SwimClient client)
    {
        var run = await client.StartAsync("tasks: [{ id: t, tool: 'worker:progress' }]");
        return await run.WatchAsync().Select(static workflow => workflow.Tasks[0].Progress?.Message).OfType<string>().Distinct()
            .Select(static said => Stopwatch.GetElapsedTime(long.Parse(said, CultureInfo.InvariantCulture))).ToListAsync();
    }
}
