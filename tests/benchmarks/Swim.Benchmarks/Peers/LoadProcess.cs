using System.Diagnostics;
using System.Text.Json;

namespace Swim.Benchmarks.Peers;

/// <summary>What one process has counted in one round.</summary>
internal sealed record Round(
    int Count, double Seconds, double P50Ms, double P99Ms, double CompilingSeconds, double PausedSeconds, long AllocatedBytes, long KeptBytes)
{
    public double MaxMs { get; init; }
}

/// <summary>A process that runs rounds of load when it is asked to, as <c>tests/benchmarks/Swim.Load/Rounds.cs</c> describes.</summary>
internal sealed class LoadProcess : IDisposable
{
    private const string Ready = "ready ";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan EndPatience = TimeSpan.FromSeconds(15);

    private readonly Process _process;
    private readonly ThreadTimes _threads;

    private LoadProcess(Process process) => (_process, _threads) = (process, new ThreadTimes(process.Id));

    /// <summary>Where its node listens.</summary>
    public string Address { get; private set; } = "";

    /// <summary>Why it cannot run on this machine; null where it does.</summary>
    public string? Lack { get; private set; }

    public int Id => _process.Id;

    public TimeSpan ProcessorTime
    {
        get
        {
            _process.Refresh();
            return _process.TotalProcessorTime;
        }
    }

    public double PeakMiB
    {
        get
        {
            _process.Refresh();
            return _process.PeakWorkingSet64 / (double)(1 << 20);
        }
    }

    public static async Task<LoadProcess> StartAsync(ProcessStartInfo start)
    {
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        var started = new LoadProcess(Process.Start(start)!);
        var greeting = await started.ReadAsync();
        if (greeting.StartsWith(Ready, StringComparison.Ordinal)) started.Address = greeting[Ready.Length..];
        else started.Lack = greeting;
        return started;
    }

    public async Task<Round> RunAsync(string work, int inFlight, TimeSpan length)
    {
        await _process.StandardInput.WriteLineAsync(FormattableString.Invariant($"{work} {inFlight} {length.TotalSeconds}"));
        return JsonSerializer.Deserialize<Round>(await ReadAsync(), JsonSerializerOptions.Web)!;
    }

    /// <summary>Returns the CPU time that the process has used so far.</summary>
    public CpuTimes ReadCpu()
    {
        _threads.Refresh();
        return new CpuTimes(ProcessorTime.TotalMilliseconds, _threads.MillisecondsOf("swim-state"), _threads.MillisecondsOf(".NET Tiered"));
    }

    /// <summary>Returns the metrics that <c>tests/benchmarks/Swim.Load/NodeMeter.cs</c> collects.</summary>
    public async Task<Dictionary<string, long>> ReadMetricsAsync()
    {
        await _process.StandardInput.WriteLineAsync("metrics");
        return JsonSerializer.Deserialize<Dictionary<string, long>>(await ReadAsync())!;
    }

    /// <summary>Stores jobs of the bulk workload. Returns the IDs of the jobs that the process has run since the previous call.</summary>
    public async Task<int[]> StoreAsync(int firstId, int count, int bytes)
    {
        await _process.StandardInput.WriteLineAsync(FormattableString.Invariant($"{firstId} {count} {bytes}"));
        return JsonSerializer.Deserialize<int[]>(await ReadAsync())!;
    }

    /// <summary>Ends it as a crash would.</summary>
    public Task KillAsync()
    {
        _process.Kill();
        return _process.WaitForExitAsync();
    }

    // The end of its input ends it, and a script then stops its servers.
    public void Dispose()
    {
        _process.StandardInput.Close();
        if (!_process.WaitForExit(EndPatience)) _process.Kill(entireProcessTree: true);
        _process.Dispose();
    }

    private async Task<string> ReadAsync() => await _process.StandardOutput.ReadLineAsync().WaitAsync(Patience)
        ?? throw new InvalidOperationException($"'{string.Join(' ', _process.StartInfo.ArgumentList)}' has ended; see its errors above.");
}
