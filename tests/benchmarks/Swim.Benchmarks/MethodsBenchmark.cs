using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Client.Workflows;
using Swim.Node;
using Swim.Testing;

namespace Swim.Benchmarks;

/// <summary>Compares the cost of a step in a long run of a workflow method with that in a short one, in an application with one node.</summary>
internal static class MethodsBenchmark
{
    private const int Few = 1_000;
    private const int Many = 10_000;
    private const int WarmUpRuns = 10;
    private const int Rounds = 3;
    private const double RatioMax = 1.4;

    public static async Task<IReadOnlyList<Measure>> RunAsync(string directory) =>
    [
        .. await CompareAsync(directory, "sequential", isParallel: false),
        .. await CompareAsync(directory, "parallel", isParallel: true),
    ];

    /// <summary>Returns the time for reading and replaying a long sequence, as a share of the time that it ran.</summary>
    public static async Task<double> ReplayShareAsync(string directory)
    {
        using var host = await StartAsync(directory);
        var client = host.Services.GetRequiredService<SwimClient>();
        var replay = new SwimReplay(static swim => swim.AddWorkflows<Sums>()) { JournalsOnly = true };
        await TimeAsync(client, Many, isParallel: false);
        var run = await client.EnqueueAsync<Sums>(sums => sums.AddAndStayAsync(Many));
        TimeSpan? ran;
        while ((ran = await run.StatusAsync<TimeSpan?>()) is null) await Task.Delay(TimeSpan.FromSeconds(1));
        var times = new List<TimeSpan>();
        while (times.Count < WarmUpRuns)
        {
            var begun = Stopwatch.GetTimestamp();
            if (await replay.CheckOpenRunsAsync(client) is [var problem, ..]) throw new InvalidOperationException($"{problem}");
            times.Add(Stopwatch.GetElapsedTime(begun));
        }

        await host.StopAsync();
        return new Distribution(times).At(0.5) / ran.Value.TotalMilliseconds;
    }

    private static async Task<IHost> StartAsync(string directory)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["Swim:Node:AllowUnsafeStorage"] = "true";
        builder.Services.AddSwimNode(node => (node.Data, node.GrpcPort) = (directory, 0))
            .Configure(static worker => worker.Slots = 64).AddTasks<Steps>().AddWorkflows<Sums>();
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private static async Task<Measure[]> CompareAsync(string directory, string name, bool isParallel)
    {
        using var host = await StartAsync(Path.Combine(directory, name));
        var client = host.Services.GetRequiredService<SwimClient>();
        for (var run = 0; run < WarmUpRuns; run++) await TimeAsync(client, Few, isParallel);

        // The sizes take turns, so that a change in the machine's speed affects both.
        var times = new List<(TimeSpan Few, TimeSpan Many)>();
        while (times.Count < Rounds) times.Add((await TimeAsync(client, Few, isParallel), await TimeAsync(client, Many, isParallel)));
        await host.StopAsync();
        var fewMs = new Distribution(times.Select(static pair => pair.Few)).At(0.5) / Few;
        var manyMs = new Distribution(times.Select(static pair => pair.Many)).At(0.5) / Many;
        return
        [
            new($"{name}/{Few}/step", fewMs, "ms", Better.Lower),
            new($"{name}/{Many}/step", manyMs, "ms", Better.Lower),
            new($"{name}/ratio", manyMs / fewMs, "times", Better.Lower, RatioMax),
        ];
    }

    private static async Task<TimeSpan> TimeAsync(SwimClient client, int steps, bool isParallel)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(10));
        var begun = Stopwatch.GetTimestamp();
        var run = await client.EnqueueAsync((Sums sums) => sums.AddAsync(steps, isParallel), cancel: limit.Token);
        var sum = await run.ResultAsync(limit.Token);
        var took = Stopwatch.GetElapsedTime(begun);
        if (sum != steps * (steps - 1) / 2) throw new InvalidOperationException($"A run of {steps} steps has returned {sum}.");
        await Console.Error.WriteLineAsync($"{steps} steps took {took.TotalSeconds:0.00} s.");
        return took;
    }

    internal sealed class Steps
    {
        [SwimTask("bench:echo")]
        public Task<int> EchoAsync(int number) => Task.FromResult(number);
    }

    internal sealed class Sums(WorkflowContext wf)
    {
        [SwimWorkflow("sum-and-stay")]
        public async Task AddAndStayAsync(int count)
        {
            var begun = wf.Now;
            await AddAsync(count, isParallel: false);
            wf.SetStatus(wf.Now - begun);
            await wf.DelayAsync(TimeSpan.MaxValue);
        }

        [SwimWorkflow("sum")]
        public async Task<int> AddAsync(int count, bool isParallel)
        {
            var calls = Enumerable.Range(0, count).Select(number => wf.CallAsync((Steps steps) => steps.EchoAsync(number)));
            if (isParallel) return (await Task.WhenAll(calls)).Sum();
            var sum = 0;
            foreach (var call in calls) sum += await call;
            return sum;
        }
    }
}
