using System.Diagnostics;

namespace Swim.Benchmarks.Peers;

// This part measures jobs from TypeScript and Python. Their programs are jobs.mjs and jobs.py, which serve.sh starts.
internal sealed partial class PeersBenchmark
{
    private const int BurstRounds = 5;

    // A node under full load needs about this long to finish JIT compilation.
    private static readonly TimeSpan BurstWarmUp = TimeSpan.FromSeconds(30);

    // A round this short runs its work once.
    private static readonly TimeSpan Once = TimeSpan.FromMilliseconds(1);

    private async Task LanguagesAsync()
    {
        const int TypeScriptJobs = 10_000, PythonJobs = 5_000;
        var typeScript = await BurstRateAsync("typescript", today, TypeScriptJobs);
        if (typeScript / await BurstRateAsync("bullmq-jobs", load: null, TypeScriptJobs) is { } toBullMq)
            Add("typescript/rate_to_bullmq", toBullMq, "times", Better.Higher, 1);
        var python = await BurstRateAsync("python", today, PythonJobs);
        if (python / await BurstRateAsync("python-older", last, PythonJobs) is { } toOlder)
            Add("python/rate_to_older", toOlder, "times", Better.Higher, 2);
    }

    // Returns the median number of jobs per second, or null if the engine can't run here. The engines run one after the other, because
    // each writes its finished jobs in the background.
    private async Task<double?> BurstRateAsync(string engine, string? load, int jobs)
    {
        try
        {
            var node = load is null ? null : await StartAsync(DefaultStartOf(load, "app", NewDirectory()));
            var process = await StartAsync(new ProcessStartInfo(peerScript, [engine, NewDirectory(), node?.Address ?? ""]));
            if (process.Lack is { } lack)
            {
                NotRun.Add($"{engine}: {lack}");
                return null;
            }

            var (work, rates) = ($"burst/{InFlight}/{jobs}", new List<double>());
            for (var warmUp = Stopwatch.StartNew(); warmUp.Elapsed < BurstWarmUp;) await process.RunAsync(work, 1, Once);
            while (rates.Count < BurstRounds) rates.Add(jobs / (await process.RunAsync(work, 1, Once)).Seconds);
            var rate = Engine.MedianOf(rates);
            Add($"{engine}/per_s", rate, "jobs/s", Better.Higher);
            return rate;
        }
        finally
        {
            StopAll();
        }
    }
}
