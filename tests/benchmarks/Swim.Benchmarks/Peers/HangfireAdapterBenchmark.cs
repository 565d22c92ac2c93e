using System.Diagnostics;

namespace Swim.Benchmarks.Peers;

/// <summary>
/// Compares Swim.Hangfire with Hangfire on PostgreSQL. Both run <c>tests/benchmarks/peers/dotnet/HangfireApplication.cs</c>.
/// </summary>
/// <param name="directory">The directory for the data of both sides.</param>
/// <param name="peerScript">The script that starts the application.</param>
internal sealed class HangfireAdapterBenchmark(string directory, string peerScript)
{
    private const int Callers = 64, PoolCallers = 100, Jobs = 5_000, WarmUpJobs = 500;

    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(15);

    // A round this short runs its work once. A length of zero would add two full garbage collections to the CPU time.
    private static readonly TimeSpan Once = TimeSpan.FromMilliseconds(1);

    private readonly List<Measure> _measures = [];

    /// <summary>The sides that could not be run, each with the reason.</summary>
    public List<string> NotRun { get; } = [];

    // The sides run one after the other, because Hangfire's polling and PostgreSQL's vacuuming use CPU time between rounds.
    public async Task<IReadOnlyList<Measure>> RunAsync()
    {
        using (var fresh = await StartAsync("swim"))
        {
            var calls = await fresh.RunAsync($"pool/{PoolCallers}", 1, Once);
            _measures.Add(new Measure($"swim/{PoolCallers}_pool_callers", calls.Seconds, "s", Better.Lower, 3));
        }

        if (await MeasureAsync("postgres") is { } peer && await MeasureAsync("swim") is { } own)
        {
            _measures.Add(new Measure("rate_ratio", own.PerSecond / peer.PerSecond, "times", Better.Higher, 10));
            _measures.Add(new Measure("cpu_ratio", peer.CpuMs / own.CpuMs, "times", Better.Higher));
        }

        return _measures;
    }

    private async Task<(double PerSecond, double CpuMs)?> MeasureAsync(string side)
    {
        using var application = await StartAsync(side);
        if (application.Lack is { } lack)
        {
            NotRun.Add($"{side}: {lack}");
            return null;
        }

        await application.RunAsync($"burst/{Callers}/{WarmUpJobs}", 1, WarmUpTime);
        var before = ProcessTree.CpuTimeOf(application.Id);
        var round = await application.RunAsync($"burst/{Callers}/{Jobs}", 1, Once);
        var (perSecond, cpuMs) = (Jobs / round.Seconds, (ProcessTree.CpuTimeOf(application.Id) - before).TotalMilliseconds / Jobs);
        _measures.Add(new Measure($"{side}/per_s", perSecond, "jobs/s", Better.Higher));
        _measures.Add(new Measure($"{side}/cpu_ms", cpuMs, "ms", Better.Lower));
        _measures.Add(new Measure($"{side}/allocated_kb", round.AllocatedBytes / 1e3 / Jobs, "kB", Better.Lower));
        _measures.Add(new Measure($"{side}/compiling_share", round.CompilingSeconds / round.Seconds, "of 1", Better.Lower));
        var statistics = await application.RunAsync("statistics", 1, WarmUpTime / 5);
        _measures.Add(new Measure($"{side}/statistics_ms", statistics.P50Ms, "ms", Better.Lower));
        if (side == "swim")
            _measures.Add(new Measure("swim/cpu_to_plain", cpuMs / await PlainCpuMsAsync(application), "times", Better.Lower, 3));
        return (perSecond, cpuMs);
    }

    private static async Task<double> PlainCpuMsAsync(LoadProcess application)
    {
        await application.RunAsync($"plain/{Callers}/{WarmUpJobs}", 1, WarmUpTime / 3);
        var before = ProcessTree.CpuTimeOf(application.Id);
        await application.RunAsync($"plain/{Callers}/{Jobs}", 1, Once);
        return (ProcessTree.CpuTimeOf(application.Id) - before).TotalMilliseconds / Jobs;
    }

    private Task<LoadProcess> StartAsync(string side)
    {
        var data = Directory.CreateDirectory(Path.Combine(directory, Path.GetRandomFileName())).FullName;
        return LoadProcess.StartAsync(new ProcessStartInfo(peerScript, [$"hangfire-on-{side}", data]));
    }
}
