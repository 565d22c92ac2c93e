using System.Diagnostics;

namespace Swim.Benchmarks.Peers;

// This part compares requests to entities with calls to Restate's virtual objects. The workload is tests/benchmarks/Swim.Load/Counters.cs.
internal sealed partial class PeersBenchmark
{
    private const string HundredCounters = "entity/100";
    private const int EntityRounds = 4;

    private static readonly TimeSpan EntityWarmUp = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan EntityRound = TimeSpan.FromSeconds(3);

    private async Task EntitiesAsync()
    {
        // Swim doesn't log each request either.
        var start = new ProcessStartInfo(peerScript, ["restate", NewDirectory()]) { Environment = { ["RESTATE_LOG_FILTER"] = "warn" } };
        var restate = await StartAsync(start);
        if (restate.Lack is { } lack)
        {
            NotRun.Add($"restate: {lack}");
            return;
        }

        var node = await StartNodeAsync(today);
        await new Engine([node]).WarmAsync(HundredCounters);
        await restate.RunAsync(HundredCounters, InFlight, EntityWarmUp);
        await CompareEntitiesAsync("embedded", restate, [node], aim: 2);

        var client = await StartAsync(today, "client", node.Address);
        await client.RunAsync(HundredCounters, InFlight, EntityWarmUp);
        await CompareEntitiesAsync("grpc", restate, [client, node], aim: null);
    }

    // The first process of each side makes the calls. CPU time includes the other processes, and background work between rounds.
    private async Task CompareEntitiesAsync(string setting, LoadProcess restate, LoadProcess[] swim, double? aim)
    {
        (string Name, LoadProcess[] Processes, List<Round> Rounds)[] sides = [("restate", [restate], []), ("swim", swim, [])];
        var before = Array.ConvertAll(sides, static side => CpuMs(side.Processes));
        for (var turn = 0; turn < EntityRounds; turn++)
        {
            foreach (var side in sides) side.Rounds.Add(await side.Processes[0].RunAsync(HundredCounters, InFlight, EntityRound));
        }

        foreach (var (at, (name, processes, rounds)) in sides.Index())
        {
            var cpuMs = (CpuMs(processes) - before[at]) / rounds.Sum(static round => round.Count);
            Add($"entities/{setting}/{name}_per_s", Rate(rounds), "requests/s", Better.Higher);
            Add($"entities/{setting}/{name}_cpu_ms", cpuMs, "ms", Better.Lower);
        }

        Add($"entities/{setting}/rate_ratio", Rate(sides[1].Rounds) / Rate(sides[0].Rounds), "times", Better.Higher, aim);

        static double Rate(List<Round> rounds) => rounds.Sum(static round => round.Count) / rounds.Sum(static round => round.Seconds);

        static double CpuMs(LoadProcess[] processes) => processes.Sum(static one => ProcessTree.CpuTimeOf(one.Id).TotalMilliseconds);
    }
}
