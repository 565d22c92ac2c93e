using System.Security.Cryptography;

namespace Swim.Benchmarks.Peers;

// This part compares what a job costs with one feature and without it. The works are in tests/benchmarks/Swim.Load/FeatureLoad.cs.
internal sealed partial class PeersBenchmark
{
    private const int CostRounds = 3;

    // About 0.9 MB and 9 kB of JSON.
    private const int ManyLines = 20_000, FewLines = 200;

    private static readonly TimeSpan CostRoundLength = TimeSpan.FromSeconds(1);

    private async Task FeaturesAsync()
    {
        await RunPartAsync(PayloadsAsync);
        await RunPartAsync(OptionsAsync);
        await RunPartAsync(SnoozesAsync);
        await RunPartAsync(TlsAsync);
    }

    private async Task PayloadsAsync()
    {
        var (node, older) = (await StartNodeAsync(today), await StartNodeAsync(last));
        foreach (var lines in (int[])[FewLines, ManyLines])
        {
            var callers = lines == FewLines ? 8 : 1;
            var costs = await CostsAsync(
                new(node, $"json/{lines}", 1), new(node, $"result/{lines}", callers), new(node, $"argument/{lines}", callers),
                new(older, $"result/{lines}", callers));
            var (json, result, argument, olderResult) = (costs[0], costs[1], costs[2], costs[3]);
            var isLarge = lines == ManyLines;
            Add($"result/{lines}/cpu_to_json", result.CpuMs / json.CpuMs, "times", Better.Lower, isLarge ? 2.5 : null);
            Add($"result/{lines}/state_to_older", result.StateMs / olderResult.StateMs, "times", Better.Lower, isLarge ? 0.05 : null);
            Add($"argument/{lines}/cpu_to_json", argument.CpuMs / json.CpuMs, "times", Better.Lower);
        }
    }

    private async Task OptionsAsync()
    {
        var (plain, varied) = (await StartNodeAsync(today), await StartNodeAsync(today));
        var costs = await CostsAsync(
            new(plain, EnqueuedCall, InFlight), new(varied, "own-options", InFlight), new(varied, "result/1", InFlight));
        Add("own-options/cpu_to_plain", costs[1].CpuMs / costs[0].CpuMs, "times", Better.Lower, 1.5);
        Add("result/1/cpu_to_plain", costs[2].CpuMs / costs[0].CpuMs, "times", Better.Lower, 1.5);
    }

    private async Task SnoozesAsync()
    {
        const int Few = 50, Many = 500;
        var node = await StartNodeAsync(today);
        var costs = await CostsAsync(new(node, $"snoozes/{Few}", 8), new(node, $"snoozes/{Many}", 8));
        Add($"snoozes/{Many}/cpu_to_{Few}", costs[1].CpuMs / Many / (costs[0].CpuMs / Few), "times", Better.Lower, 1.5);
    }

    private async Task TlsAsync()
    {
        var keys = Path.Combine(NewDirectory(), "keys");
        await File.WriteAllTextAsync(keys, Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)));
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(keys, UnixFileMode.UserRead);
        var start = StartOf(today, hasProfiles: false, "node", NewDirectory());
        (start.Environment["SWIM_TLS"], start.Environment["SWIM_KEYS_FILE"]) = ("on", keys);
        var (plain, secured) = (await StartNodeAsync(today), await StartAsync(start));
        var costs = await CostsAsync(new(plain, EnqueuedCall, InFlight), new(secured, EnqueuedCall, InFlight));
        Add("tls/cpu_to_plain", costs[1].CpuMs / costs[0].CpuMs, "times", Better.Lower, 1.2);
    }

    // Warms up each side, and then lets the sides take turns. Returns each side's median cost per job, without JIT compilation.
    private static async Task<Cost[]> CostsAsync(params Side[] sides)
    {
        foreach (var side in sides) await side.WarmAsync();
        var rounds = Array.ConvertAll(sides, static _ => new List<Cost>());
        for (var turn = 0; turn < CostRounds * sides.Length; turn++)
            rounds[turn % sides.Length].Add(await sides[turn % sides.Length].MeasureAsync());
        return Array.ConvertAll(rounds, static costs => new Cost(
            Engine.MedianOf(costs.Select(static cost => cost.CpuMs)), Engine.MedianOf(costs.Select(static cost => cost.StateMs))));
    }

    private sealed record Cost(double CpuMs, double StateMs);

    private sealed record Side(LoadProcess Node, string Work, int Callers)
    {
        private const int WarmRoundsMax = 15;
        private const double CompilingShareMax = 0.04;

        public async Task WarmAsync()
        {
            for (var count = 1; count <= WarmRoundsMax; count++)
            {
                var round = await Node.RunAsync(Work, Callers, CostRoundLength);
                if (count > 1 && round.CompilingSeconds < CompilingShareMax * round.Seconds) return;
            }
        }

        public async Task<Cost> MeasureAsync()
        {
            var before = Node.ReadCpu();
            var round = await Node.RunAsync(Work, Callers, CostRoundLength);
            var used = Node.ReadCpu() - before;
            return new Cost((used.Total - used.Jit) / round.Count, used.State / round.Count);
        }
    }
}
