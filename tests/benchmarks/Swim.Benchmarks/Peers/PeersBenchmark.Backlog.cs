using System.Diagnostics;

namespace Swim.Benchmarks.Peers;

// This part measures what jobs cost while they wait: memory, the time of a restart, and the delay of other work.
internal sealed partial class PeersBenchmark
{
    private const int Waiting = 100_000;

    // These come first, so that every bucket is in use and the code is compiled.
    private const int FirstWaiting = 20_000;

    private static readonly TimeSpan ProbeTime = TimeSpan.FromSeconds(5);

    private static Task<Round> OnceAsync(LoadProcess node, string work) => node.RunAsync(work, 1, TimeSpan.Zero);

    private async Task WaitingAsync()
    {
        foreach (var kind in new[] { "queued", "retrying" })
            await RunPartAsync(async () => await FillAsync(await StartNodeAsync(today), kind, $"waiting/{kind}/bytes", 1_200));
        await RunPartAsync(async () =>
        {
            var before = await RestartAsync(last, "older_", bytesMax: null);
            Add("waiting/restart_to_older", await RestartAsync(today, "", bytesMax: 1_200) / before, "times", Better.Lower, RegressionMax);
        });
    }

    private async Task FillAsync(LoadProcess node, string kind, string id, double? bytesMax)
    {
        await OnceAsync(node, $"{kind}/{FirstWaiting}");
        Add(id, (double)(await OnceAsync(node, $"{kind}/{Waiting}")).KeptBytes / Waiting, "bytes", Better.Lower, bytesMax);
    }

    // Returns the time that each waiting job adds to a start.
    private async Task<double> RestartAsync(string load, string prefix, double? bytesMax)
    {
        var start = StartOf(load, hasProfiles: false, "node", NewDirectory());
        var (node, emptySeconds) = await TimeStartAsync(start);
        await FillAsync(node, "delayed", $"waiting/delayed/{prefix}bytes", bytesMax);
        await node.KillAsync();
        var (restarted, seconds) = await TimeStartAsync(start);
        await restarted.KillAsync();
        var eachUs = 1e6 * (seconds - emptySeconds) / (FirstWaiting + Waiting);
        Add($"waiting/{prefix}restart_us", eachUs, "us", Better.Lower);
        return eachUs;
    }

    // A node counts as started once it has run a job.
    private async Task<(LoadProcess Node, double Seconds)> TimeStartAsync(ProcessStartInfo start)
    {
        var clock = Stopwatch.StartNew();
        var node = await StartAsync(start);
        await node.RunAsync("call", 1, TimeSpan.FromMilliseconds(1));
        return (node, clock.Elapsed.TotalSeconds);
    }

    private async Task MillionAsync()
    {
        // The runtime gives the heap three quarters of a container's 3 GiB.
        var start = StartOf(today, hasProfiles: false, "node", NewDirectory());
        start.Environment["DOTNET_GCHeapHardLimit"] = $"{(3L << 30) / 4 * 3:x}";
        var node = await StartAsync(start);
        Add("million/bytes", (await OnceAsync(node, "delayed/1000000")).KeptBytes / 1e6, "bytes", Better.Lower, 1_200);
        Add("million/peak_memory", node.PeakMiB, "MiB", Better.Lower, 3_072);
        await node.KillAsync();
        Add("million/restart", (await TimeStartAsync(start)).Seconds, "s", Better.Lower);
    }

    private async Task BurstsAsync()
    {
        await RunPartAsync(() => BurstAsync(last, "burst/older_", timesMax: null));
        await RunPartAsync(() => BurstAsync(today, "burst/", timesMax: 2));
    }

    private async Task BurstAsync(string load, string prefix, double? timesMax)
    {
        var node = await StartNodeAsync(load);
        await new Engine([node]).WarmAsync("call");
        var usual = await node.RunAsync("critical+call", 1, ProbeTime);
        var trial = await OnceAsync(node, $"due/{FirstWaiting}/1");
        var due = TimeProvider.System.GetUtcNow().AddSeconds(trial.Seconds * Waiting / FirstWaiting);
        await OnceAsync(node, $"due/{Waiting}/{due.ToUnixTimeMilliseconds()}");
        var left = due - TimeProvider.System.GetUtcNow();
        if (left < TimeSpan.Zero) throw new TimeoutException("The jobs fell due before all were stored.");
        await Task.Delay(left);

        var burst = await node.RunAsync("critical", 1, ProbeTime);
        Add($"{prefix}p50_ms", burst.P50Ms, "ms", Better.Lower);
        Add($"{prefix}max_ms", burst.MaxMs, "ms", Better.Lower);
        Add($"{prefix}p50_to_full_load", burst.P50Ms / usual.P50Ms, "times", Better.Lower, timesMax);
        Add($"{prefix}p99_to_full_load", burst.P99Ms / usual.P99Ms, "times", Better.Lower, timesMax);
    }
}
