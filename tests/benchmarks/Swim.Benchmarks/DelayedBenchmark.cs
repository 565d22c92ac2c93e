using System.Diagnostics;
using Swim.Client;
using Swim.Client.Flows;
using Swim.Client.Jobs;

namespace Swim.Benchmarks;

/// <summary>What jobs that are due tomorrow cost an application that is a node: memory, time to start, and delay for other jobs.</summary>
internal sealed class DelayedBenchmark(string directory)
{
    private const int Probes = 1_000;
    private const int PromisedMs = 1_000;

    private static readonly TimeSpan ProbeTime = TimeSpan.FromSeconds(20);
    private static readonly ParallelOptions Calls = new() { MaxDegreeOfParallelism = 64 };

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    public async Task<IReadOnlyList<Measure>> RunAsync() => [.. await RoundAsync(10_000), .. await RoundAsync(100_000)];

    private static async Task<Distribution> ProbeAsync(SwimClient client)
    {
        var (first, probes) = (Now + ProbeTime, new FlowHandle<TimeSpan>[Probes]);
        await Parallel.ForAsync(0, Probes, Calls, async (at, cancel) =>
        {
            var due = first + (ProbeTime * at / Probes);
            probes[at] = await client.EnqueueAsync((Reminders r) => r.Late(due), new() { At = due }, cancel);
        });
        if (Now >= first) throw new TimeoutException($"Storing {Probes} jobs took more than {ProbeTime}.");
        await Task.Delay(first + ProbeTime - Now);
        var times = new List<TimeSpan>();
        foreach (var probe in probes) times.Add(await probe.ResultAsync());
        return new Distribution(times);
    }

    private async Task<Measure[]> RoundAsync(int count)
    {
        var data = Path.Combine(directory, $"delayed{count}");
        var stored = await StoreAsync(count, data);
        var watch = Stopwatch.StartNew();
        using var node = HandlerProcess.StartNode(data);
        using var client = new SwimClient(new SwimClientOptions { Servers = [node.Server] });
        _ = await client.FindAsync($"remind-{count - 1}") ?? throw new InvalidOperationException("The last job is lost.");
        var restart = watch.Elapsed.TotalSeconds;
        var late = await ProbeAsync(client);
        return
        [
            .. stored,
            new($"{count}/restart", restart, "s", Better.Lower),
            new($"{count}/late/p50", late.At(0.5), "ms", Better.Lower),
            new($"{count}/late/max", late.At(1), "ms", Better.Lower, PromisedMs),
            new($"{count}/peak_memory_after_restart", node.PeakMiB, "MiB", Better.Lower),
        ];
    }

    private static async Task<Measure[]> StoreAsync(int count, string data)
    {
        using var node = HandlerProcess.StartNode(data);
        using var client = new SwimClient(new SwimClientOptions { Servers = [node.Server] });
        var (watch, due) = (Stopwatch.StartNew(), Now.AddDays(1));
        await Parallel.ForAsync(0, count, Calls, async (at, cancel) =>
        {
            var own = due.AddSeconds(at);
            await client.EnqueueAsync<Reminders>(r => r.Late(own), new() { At = own, Key = $"remind-{at}" }, cancel);
        });
        return
        [
            new($"{count}/stored", count / watch.Elapsed.TotalSeconds, "1/s", Better.Higher),
            new($"{count}/peak_memory", node.PeakMiB, "MiB", Better.Lower, 1_024),
        ];
    }

    /// <summary>The processes of a machine share its clock.</summary>
    internal sealed class Reminders
    {
        private readonly DateTimeOffset _started = Now;

        [SwimTask("handler:late")]
        public TimeSpan Late(DateTimeOffset due) => _started - due;
    }
}
