using System.Diagnostics;

namespace Swim.Benchmarks.Peers;

// This part measures jobs that are enqueued in batches while they run. The application is tests/benchmarks/Swim.Load/BulkApplication.cs.
internal sealed partial class PeersBenchmark
{
    private static readonly TimeSpan BulkPollInterval = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan BulkStallTimeout = TimeSpan.FromMinutes(1);

    // A new cluster assigns its buckets first, which is not part of the workload.
    private static readonly TimeSpan ClusterSettlingTime = TimeSpan.FromSeconds(5);

    /// <summary>Runs the bulk workload without a comparison, for profiling: on Graphile Worker if the instance count is null.</summary>
    public async Task<IReadOnlyList<Measure>> RunBulkAloneAsync(int count, int bytes, int? instances)
    {
        var work = new BulkWork("bulk", count, bytes);
        if (instances is null) await BulkOnGraphileAsync(work);
        else await BulkOnSwimAsync(work, "today", today, instances.Value);
        return _measures;
    }

    private async Task BulkAsync()
    {
        await CompareWithGraphileAsync(new BulkWork("bulk/20", 100_000, 20));
        var large = new BulkWork("bulk/4000", 30_000, 4_000);
        var own = await CompareWithGraphileAsync(large);
        var old = await BulkOnSwimAsync(large, "older", last, instances: 1);
        Add($"{large.Id}/peak_memory_to_older", own.PeakMiB / old.PeakMiB, "times", Better.Lower, RegressionMax);
    }

    private async Task BulkTunedAsync() =>
        await CompareWithGraphileAsync(new BulkWork("bulk-tuned/20", 100_000, 20) { IsTunedForStartup = true });

    private async Task BulkSustainedAsync()
    {
        // Archiving is under way from the fifth round on.
        const int Rounds = 9, EarlyRounds = 4;
        var work = new BulkWork("bulk-sustained", 100_000, 20);
        var rates = new List<double>();
        await RunPartAsync(async () =>
        {
            var node = await StartAsync(DefaultStartOf(today, "bulk", NewDirectory()));
            while (rates.Count < Rounds) rates.Add(await BulkRoundAsync(work, firstId: work.Count * rates.Count, [node]));
            Add($"{work.Id}/peak_memory", node.PeakMiB, "MiB", Better.Lower);
            await node.KillAsync();
        });
        var sustained = (Rounds - EarlyRounds) / rates.Skip(EarlyRounds).Sum(static rate => 1 / rate);
        Add($"{work.Id}/per_s", sustained, "wf/s", Better.Higher);
        if (await BulkOnGraphileAsync(work) is { } peer)
            Add($"{work.Id}/to_graphile", sustained / Math.Max(peer.ColdPerSecond, peer.WarmPerSecond), "times", Better.Higher, 1.2);
    }

    private async Task BulkThreeAsync()
    {
        var work = new BulkWork("bulk-three", 30_000, 20);
        var own = await BulkOnSwimAsync(work, "today", today, instances: 3);
        var old = await BulkOnSwimAsync(work, "older", last, instances: 3);
        Add($"{work.Id}/cold_to_older", own.ColdPerSecond / old.ColdPerSecond, "times", Better.Higher);
        Add($"{work.Id}/warm_to_older", own.WarmPerSecond / old.WarmPerSecond, "times", Better.Higher, 1 / RegressionMax);
    }

    private async Task<BulkFigures> CompareWithGraphileAsync(BulkWork work)
    {
        var own = await BulkOnSwimAsync(work, "today", today, instances: 1);
        if (await BulkOnGraphileAsync(work) is not { } peer) return own;
        Add($"{work.Id}/cold_to_graphile", own.ColdPerSecond / peer.ColdPerSecond, "times", Better.Higher, 1);
        Add($"{work.Id}/warm_to_graphile", own.WarmPerSecond / peer.WarmPerSecond, "times", Better.Higher, 2);
        return own;
    }

    private async Task<BulkFigures?> BulkOnGraphileAsync(BulkWork work)
    {
        using var process = await LoadProcess.StartAsync(new ProcessStartInfo(peerScript, ["graphile", NewDirectory()]));
        if (process.Lack is null) return await BulkRoundsAsync(work, "graphile", [process]);
        NotRun.Add($"{work.Id}/graphile: {process.Lack}");
        return null;
    }

    private async Task<BulkFigures> BulkOnSwimAsync(BulkWork work, string side, string load, int instances)
    {
        try
        {
            List<LoadProcess> nodes = [await StartInstanceAsync()];
            while (nodes.Count < instances) nodes.Add(await StartInstanceAsync(nodes[0].Address));
            if (instances > 1) await Task.Delay(ClusterSettlingTime);
            var figures = await BulkRoundsAsync(work, side, nodes) with { PeakMiB = nodes.Max(static node => node.PeakMiB) };
            Add($"{work.Id}/{side}/peak_memory", figures.PeakMiB, "MiB", Better.Lower);
            return figures;
        }
        finally
        {
            // A graceful shutdown would only add the time for checkpoints and handovers of data that is about to be deleted.
            await Task.WhenAll(_running.Select(static node => node.KillAsync()));
            StopAll();
        }

        Task<LoadProcess> StartInstanceAsync(params string[] seeds)
        {
            var start = DefaultStartOf(load, ["bulk", NewDirectory(), .. seeds]);
            if (work.IsTunedForStartup)
                (start.Environment["DOTNET_TC_CallCountingDelayMs"], start.Environment["DOTNET_TieredPGO"]) = ("5", "0");
            return StartAsync(start);
        }
    }

    private async Task<BulkFigures> BulkRoundsAsync(BulkWork work, string side, List<LoadProcess> processes)
    {
        var rounds = 0;
        var cold = await NextRoundAsync();
        Add($"{work.Id}/{side}/cold_per_s", cold, "wf/s", Better.Higher);
        if (processes.Count > 1) await JitWarmUp.RunAsync(processes, NextRoundAsync);
        var warm = await NextRoundAsync();
        Add($"{work.Id}/{side}/warm_per_s", warm, "wf/s", Better.Higher);
        return new BulkFigures(cold, warm);

        Task<double> NextRoundAsync() => BulkRoundAsync(work, firstId: work.Count * rounds++, processes);
    }

    // Returns jobs per second. Jobs are tracked by ID, so that a job that runs twice can't hide a job that never runs.
    private static async Task<double> BulkRoundAsync(BulkWork work, int firstId, List<LoadProcess> processes)
    {
        var pending = Enumerable.Range(firstId, work.Count).ToHashSet();
        var unused = processes.ToHashSet();
        var clock = Stopwatch.StartNew();
        var sinceProgress = new Stopwatch();
        await StoreAndCollectAsync(processes[0], work.Count);
        sinceProgress.Start();
        while (pending.Count > 0)
        {
            if (sinceProgress.Elapsed > BulkStallTimeout) throw new TimeoutException($"{work.Id}: {pending.Count} jobs didn't run.");
            await Task.Delay(BulkPollInterval);
            foreach (var process in processes) await StoreAndCollectAsync(process, count: 0);
        }

        if (unused.Count > 0) throw new InvalidOperationException($"{work.Id}: an instance ran no jobs. Check that it joined the cluster.");
        return work.Count / clock.Elapsed.TotalSeconds;

        async Task StoreAndCollectAsync(LoadProcess process, int count)
        {
            var before = pending.Count;
            pending.ExceptWith(await process.StoreAsync(firstId, count, work.Bytes));
            if (pending.Count == before) return;
            unused.Remove(process);
            sinceProgress.Restart();
        }
    }

    private sealed record BulkWork(string Id, int Count, int Bytes)
    {
        /// <summary>True if Swim runs without PGO, and starts to optimize after 5 ms instead of 100 ms.</summary>
        public bool IsTunedForStartup { get; init; }
    }

    private sealed record BulkFigures(double ColdPerSecond, double WarmPerSecond, double PeakMiB = 0);
}
