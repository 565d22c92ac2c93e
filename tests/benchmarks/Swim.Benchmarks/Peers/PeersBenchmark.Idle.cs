using System.Diagnostics;
using System.Globalization;

namespace Swim.Benchmarks.Peers;

// What an idle node adds to an empty web application, against the last release. The application is Swim.Load/IdleApplication.cs.
internal sealed partial class PeersBenchmark
{
    private const int IdleStarts = 3;

    // The start includes the warm-up, which may outlast it. After the rest, the runtime has begun to optimize what the timers run.
    private static readonly TimeSpan IdleWarmUp = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan IdleRest = TimeSpan.FromSeconds(2.5);
    private static readonly TimeSpan IdlePatience = TimeSpan.FromMinutes(1);

    private async Task IdleAsync()
    {
        List<IdleCost> empty = [], before = [], now = [];
        for (var start = 0; start < IdleStarts; start++)
        {
            empty.Add(await IdleCostAsync(today, data: null));
            before.Add(await IdleCostAsync(last, NewDirectory()));
            now.Add(await IdleCostAsync(today, NewDirectory()));
        }

        Compare("start_cpu", "ms", static cost => cost.StartMs, RegressionMax);
        Compare("cpu_after_4_s", "ms", static cost => cost.RestedMs);
        Compare("resident", "MiB", static cost => cost.ResidentMib, RegressionMax);
        Compare("resident_without_files", "MiB", static cost => cost.ResidentMib - cost.FileMib);
        Compare("first_job", "ms", static cost => cost.FirstJobMs);
        Compare("directory", "MiB", static cost => cost.DirectoryMib, RegressionMax);

        void Compare(string name, string unit, Func<IdleCost, double> read, double? target = null)
        {
            double Median(List<IdleCost> costs) => costs.Select(read).Order().ElementAt(costs.Count / 2);
            var old = Median(before) - Median(empty);
            var own = Median(now) - Median(empty);
            Add($"idle/{name}/last", old, unit, Better.Lower);
            Add($"idle/{name}/today", own, unit, Better.Lower);
            Add($"idle/{name}/ratio", own / old, "times", Better.Lower, target);
        }
    }

    private static async Task<IdleCost> IdleCostAsync(string load, string? data)
    {
        using var process = Process.Start(new ProcessStartInfo("dotnet", data is null ? [load, "idle"] : [load, "idle", data])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            // These are the defaults of a web application.
            Environment = { ["DOTNET_gcServer"] = "1", ["DOTNET_TieredPGO"] = "1" },
        })!;
        var log = process.StandardError.ReadToEndAsync();
        try
        {
            await ReadAsync();
            var cost = await WatchIdleAsync(process);
            if (data is null) return cost;
            var bytes = new DirectoryInfo(data).EnumerateFiles().Sum(static file => (double)file.Length);
            await process.StandardInput.WriteLineAsync();
            var firstJobMs = double.Parse(await ReadAsync(), CultureInfo.InvariantCulture);
            return cost with { DirectoryMib = bytes / (1 << 20), FirstJobMs = firstJobMs };
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync();
        }

        async Task<string> ReadAsync() => await process.StandardOutput.ReadLineAsync().WaitAsync(IdlePatience)
            ?? throw new InvalidOperationException($"{load} has ended:\n{await log}");
    }

    private static async Task<IdleCost> WatchIdleAsync(Process process)
    {
        await Task.Delay(IdleWarmUp);
        var startMs = process.TotalProcessorTime.TotalMilliseconds;
        await Task.Delay(IdleRest);
        process.Refresh();
        var status = await File.ReadAllLinesAsync($"/proc/{process.Id}/status");
        return new IdleCost(startMs, process.TotalProcessorTime.TotalMilliseconds, MibOf("VmRSS:"), MibOf("RssFile:"));

        double MibOf(string key)
        {
            var line = status.First(one => one.StartsWith(key, StringComparison.Ordinal));
            return double.Parse(line[key.Length..^"kB".Length], CultureInfo.InvariantCulture) / 1_024;
        }
    }

    private sealed record IdleCost(
        double StartMs, double RestedMs, double ResidentMib, double FileMib, double DirectoryMib = 0, double FirstJobMs = 0);
}
