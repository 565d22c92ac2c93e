namespace Swim.Benchmarks.Peers;

// This part measures how even the speed is, with the runtime settings that a web application has unless it changes them.
internal sealed partial class PeersBenchmark
{
    private const int SustainedWindows = 60;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    private async Task EvenAsync()
    {
        foreach (var work in Works)
        {
            var engine = await StartWebApplicationAsync(work);
            var figures = await Engine.AlternateAsync(work, (engine, InFlight), (engine, 200), (engine, 1_000));
            Add($"even/{work}/per_s", figures[0].PerSecond, "wf/s", Better.Higher);
            Add($"even/{work}/p99_to_median", figures[0].P99Ms / figures[0].P50Ms, "times", Better.Lower, 3);
            Add($"even/{work}/rate_1000_to_200", figures[2].PerSecond / figures[1].PerSecond, "times", Better.Higher, 1);
            Add($"even/{work}/paused_share_at_200", figures[1].PausedShare, "of 1", Better.Lower);
            Add($"even/{work}/paused_share_at_1000", figures[2].PausedShare, "of 1", Better.Lower);
        }
    }

    private async Task SustainedAsync()
    {
        var engine = await StartWebApplicationAsync("job");
        var rates = new List<double>();
        while (rates.Count < SustainedWindows)
        {
            var round = await engine.RunAsync("job", InFlight, Window);
            rates.Add(Math.Round(round.Count / round.Seconds));
        }

        await Console.Error.WriteLineAsync($"Jobs a second in each window: {string.Join(' ', rates)}");
        rates.Sort();
        Add("sustained/median_per_s", rates[SustainedWindows / 2], "wf/s", Better.Higher);
        Add("sustained/slowest_to_median", rates[0] / rates[SustainedWindows / 2], "times", Better.Higher, 0.8);
    }

    private async Task<Engine> StartWebApplicationAsync(string work)
    {
        var start = StartOf(today, hasProfiles: true, "node", NewDirectory());
        start.Environment["DOTNET_gcServer"] = "1";
        var engine = new Engine([await StartAsync(start)]);
        await engine.WarmAsync(work);
        return engine;
    }
}
