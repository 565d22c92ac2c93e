namespace Swim.Benchmarks.Peers;

// This part compares workflow methods with typed flows of the same steps.
internal sealed partial class PeersBenchmark
{
    private const string FiveInMethod = "method/sequential/5";
    private const string FiveInFlow = "flow/sequential/5";
    private const int LongRounds = 3;

    private async Task MethodsAsync()
    {
        await RunPartAsync(async () => await FiveStepsAsync("one", new Engine([await StartNodeAsync(today)]), times: 3));
        await RunPartAsync(async () => await FiveStepsAsync("three", await StartThreeAsync(today), times: 4));
        await RunPartAsync(() => ManyStepsAsync("sequential"));
        await RunPartAsync(() => ManyStepsAsync("parallel"));
        Add("methods/replay_to_run", await MethodsBenchmark.ReplayShareAsync(NewDirectory()), "times", Better.Lower, 0.05);
    }

    private async Task FiveStepsAsync(string setting, Engine engine, double times)
    {
        await engine.WarmAsync(FiveInFlow, FiveInMethod);
        var loaded = await Engine.AlternateAsync((engine, InFlight, FiveInFlow), (engine, InFlight, FiveInMethod));
        var alone = await Engine.AlternateAsync((engine, 1, FiveInFlow), (engine, 1, FiveInMethod));
        Add($"methods/{setting}/per_s", loaded[1].PerSecond, "wf/s", Better.Higher);
        Add($"methods/{setting}/rate_to_flow", loaded[1].PerSecond / loaded[0].PerSecond, "times", Better.Higher, 1 / times);
        Add($"methods/{setting}/p50_ms", alone[1].P50Ms, "ms", Better.Lower);
        Add($"methods/{setting}/p50_to_flow", alone[1].P50Ms / alone[0].P50Ms, "times", Better.Lower, times);
    }

    private async Task ManyStepsAsync(string shape)
    {
        var engine = new Engine([await StartNodeAsync(today)]);
        await engine.WarmAsync($"flow/{shape}/5", $"method/{shape}/5");
        var rounds = new List<(Round Flow, Round Method, Round Tenth)>();
        while (rounds.Count < LongRounds)
            rounds.Add((await OnceAsync("flow", 10_000), await OnceAsync("method", 10_000), await OnceAsync("method", 1_000)));
        Add($"methods/{shape}/seconds", Median(static one => one.Method.Seconds), "s", Better.Lower);
        Add($"methods/{shape}/time_to_flow", Median(static one => one.Method.Seconds / one.Flow.Seconds), "times", Better.Lower, 4);
        Add($"methods/{shape}/kept_mb", Median(static one => one.Method.KeptBytes / 1e6), "MB", Better.Lower);
        Add($"methods/{shape}/memory_to_flow", Median(static one => 1.0 * one.Method.KeptBytes / one.Flow.KeptBytes), "times", Better.Lower, 4);
        Add($"methods/{shape}/rate_kept", Median(static one => 10 * one.Tenth.Seconds / one.Method.Seconds), "times", Better.Higher, 0.7);

        double Median(Func<(Round Flow, Round Method, Round Tenth), double> of) => rounds.Select(of).Order().ElementAt(LongRounds / 2);

        // Meanwhile the node drops what it has derived of the last run.
        async Task<Round> OnceAsync(string kind, int steps)
        {
            await Task.Delay(TimeSpan.FromSeconds(3));
            return await engine.RunAsync($"{kind}/{shape}/{steps}", 1, TimeSpan.Zero);
        }
    }
}
