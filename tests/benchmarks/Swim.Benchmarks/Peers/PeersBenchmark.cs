using System.Diagnostics;

namespace Swim.Benchmarks.Peers;

/// <summary>
/// This version against the last release and against other engines, as ratios of one run. The load is <c>tests/benchmarks/Swim.Load</c>,
/// built
/// with the packages of each version. Method: docs/operations/performance.md.
/// </summary>
/// <param name="directory">For the data of all engines.</param>
/// <param name="today">The load, built with this version.</param>
/// <param name="last">The load, built with the last release.</param>
/// <param name="peerScript">Starts another engine with its load.</param>
internal sealed partial class PeersBenchmark(string directory, string today, string last, string peerScript)
{
    private const int InFlight = 64;

    // The highest cost, relative to the last release, that counts as unchanged. The margin allows for noise.
    private const double RegressionMax = 1.1;

    private static readonly string[] Works = ["job", "dag"];

    private static readonly (string Name, string Work, double? Aim)[] Peers =
    [
        ("hangfire", "job", 30), ("bullmq", "dag", 10), ("restate", "dag", 10), ("temporal", "dag", null),
        ("restate", FiveInMethod, 3), ("dbos", FiveInMethod, 3),
    ];

    private readonly List<Measure> _measures = [];
    private readonly Stack<LoadProcess> _running = [];

    public static IReadOnlyList<string> Parts { get; } =
        [
        "defaults", "one", "three", "fresh", "even", "sustained", "waiting", "million", "burst", "idle", "methods",
        "regression", "bulk", "bulk-tuned", "bulk-three", "bulk-sustained", "entities", "features", "languages",
        .. Peers.Select(static peer => peer.Name).Distinct(),
    ];

    /// <summary>The engines that could not be run, each with the reason.</summary>
    public List<string> NotRun { get; } = [];

    public async Task<IReadOnlyList<Measure>> RunAsync(IReadOnlyCollection<string> parts)
    {
        if (parts.Contains("defaults")) await DefaultsAsync();
        if (parts.Contains("regression") || parts.Contains("one")) await RegressionAsync();
        if (parts.Contains("one")) await OneNodeAsync();
        if (parts.Contains("three")) await RunPartAsync(ThreeNodesAsync);
        if (parts.Contains("fresh")) await RunPartAsync(() => FreshAsync("fresh", hasProfiles: false));
        if (parts.Contains("fresh")) await RunPartAsync(() => FreshAsync("fresh_with_pgo", hasProfiles: true));
        if (parts.Contains("even")) await RunPartAsync(EvenAsync);
        if (parts.Contains("sustained")) await RunPartAsync(SustainedAsync);
        if (parts.Contains("waiting")) await WaitingAsync();
        if (parts.Contains("million")) await RunPartAsync(MillionAsync);
        if (parts.Contains("burst")) await BurstsAsync();
        if (parts.Contains("methods")) await MethodsAsync();
        if (parts.Contains("idle")) await IdleAsync();
        if (parts.Contains("bulk")) await BulkAsync();
        if (parts.Contains("bulk-tuned")) await BulkTunedAsync();
        if (parts.Contains("bulk-three")) await BulkThreeAsync();
        if (parts.Contains("entities")) await RunPartAsync(EntitiesAsync);
        if (parts.Contains("bulk-sustained")) await BulkSustainedAsync();
        if (parts.Contains("features")) await FeaturesAsync();
        if (parts.Contains("languages")) await LanguagesAsync();
        await OthersAsync(parts);
        return _measures;
    }

    private async Task RunPartAsync(Func<Task> part)
    {
        try
        {
            await part();
        }
        finally
        {
            StopAll();
        }
    }

    private void StopAll()
    {
        while (_running.TryPop(out var process)) process.Dispose();
    }

    // Each work gets new nodes, or one version would be measured while it writes its first history files.
    private async Task RegressionAsync()
    {
        foreach (var work in Works.Concat([EnqueuedCall, FiveInMethod])) await RunPartAsync(() => InProcessAsync(work));
    }

    private async Task OneNodeAsync()
    {
        foreach (var work in Works) await RunPartAsync(() => ThroughGrpcAsync(work));
        await RunPartAsync(KeyedAsync);
    }

    private async Task InProcessAsync(string work)
    {
        var (before, now) = (new Engine([await StartNodeAsync(last)]), new Engine([await StartNodeAsync(today)]));
        await CompareCostAsync("one", before, now, [work]);
        await CompareLatencyAsync(work, before, now);
    }

    private async Task ThroughGrpcAsync(string work)
    {
        var (oldNode, newNode) = (await StartNodeAsync(last), await StartNodeAsync(today));
        var oldClient = await StartAsync(last, "client", oldNode.Address);
        var newClient = await StartAsync(today, "client", newNode.Address);
        var (before, now) = (new Engine([oldClient], oldNode), new Engine([newClient], newNode));

        // The warm-up watches only the client, and a node compiles for longer.
        await Engine.AlternateAsync(work, (before, InFlight), (now, InFlight));
        await CompareCostAsync("grpc", before, now, [work]);
    }

    private async Task ThreeNodesAsync()
    {
        var three = await StartThreeAsync(today);
        await CompareCostAsync("three", await StartThreeAsync(last), three, Works);
        var one = new Engine([await StartNodeAsync(today)]);
        await one.WarmLikeClusterAsync(Works);
        foreach (var work in Works)
        {
            var figures = await Engine.AlternateAsync(work, (one, InFlight), (three, InFlight));
            Add($"three/{work}/cpu_to_one_node", figures[1].ProcessorMs / figures[0].ProcessorMs, "times", Better.Lower, 2);
        }
    }

    // Each kind has a node to itself, since the processor time of an engine counts for all its work.
    private async Task KeyedAsync()
    {
        var plain = new Engine([await StartNodeAsync(today)]);
        var keyed = new Engine([await StartNodeAsync(today)]);
        await plain.WarmAsync("call");
        await keyed.WarmAsync("keyed");
        var figures = await Engine.AlternateAsync((plain, InFlight, "call"), (keyed, InFlight, "keyed"));
        Add("one/keyed/cpu_to_plain", figures[1].ProcessorMs / figures[0].ProcessorMs, "times", Better.Lower, 1.2);
        Add("one/keyed/allocated_to_plain", figures[1].AllocatedKB / figures[0].AllocatedKB, "times", Better.Lower, 1.2);
    }

    // An application that has set nothing has profiles.
    private async Task FreshAsync(string setting, bool hasProfiles)
    {
        var clock = Stopwatch.StartNew();
        var engine = new Engine([await StartAsync(StartOf(today, hasProfiles, "node", NewDirectory()))]);
        var second = TimeSpan.FromSeconds(1);
        await engine.RunAsync("dag", InFlight, clock.Elapsed < 8 * second ? (9 * second) - clock.Elapsed : second);
        var tenth = await engine.RunAsync("dag", InFlight, second);
        await engine.WarmAsync("dag");
        var warm = (await Engine.AlternateAsync("dag", (engine, InFlight)))[0];
        Add($"{setting}/dag/tenth_second_per_s", tenth.Count / tenth.Seconds, "wf/s", Better.Higher);
        Add($"{setting}/dag/share_of_warm", tenth.Count / tenth.Seconds / warm.PerSecond, "times", Better.Higher, 0.5);
    }

    private async Task OthersAsync(IReadOnlyCollection<string> parts)
    {
        foreach (var (name, work, aim) in Peers.Where(peer => parts.Contains(peer.Name)))
        {
            using var process = await LoadProcess.StartAsync(new ProcessStartInfo(peerScript, [name, NewDirectory()]));
            if (process.Lack is { } lack) NotRun.Add($"{name}: {lack}");
            else await RunPartAsync(() => CompareWithPeerAsync($"{name}/{work}", work, new Engine([process]), aim));
        }
    }

    private async Task CompareWithPeerAsync(string id, string work, Engine peer, double? aim)
    {
        var own = new Engine([await StartNodeAsync(today)]);
        await own.WarmAsync(work);
        await peer.WarmAsync(work, work, work);
        var figures = await Engine.AlternateAsync(work, (peer, InFlight), (own, InFlight));
        Add($"{id}/its_per_s", figures[0].PerSecond, "wf/s", Better.Lower);
        Add($"{id}/our_per_s", figures[1].PerSecond, "wf/s", Better.Higher);
        Add($"{id}/rate_ratio", figures[1].PerSecond / figures[0].PerSecond, "times", Better.Higher, aim);
    }

    private async Task CompareCostAsync(string setting, Engine before, Engine now, string[] works)
    {
        await before.WarmAsync(works);
        await now.WarmAsync(works);
        foreach (var work in works)
        {
            var figures = await Engine.AlternateAsync(work, (before, InFlight), (now, InFlight));
            var (old, own, id) = (figures[0], figures[1], $"{setting}/{work}");
            Add($"{id}/older_cpu_ms", old.ProcessorMs, "ms", Better.Lower);
            Add($"{id}/cpu_ms", own.ProcessorMs, "ms", Better.Lower);
            Add($"{id}/cpu_to_older", own.ProcessorMs / old.ProcessorMs, "times", Better.Lower, RegressionMax);
            Add($"{id}/older_per_s", old.PerSecond, "wf/s", Better.Higher);
            Add($"{id}/per_s", own.PerSecond, "wf/s", Better.Higher);
            Add($"{id}/rate_to_older", own.PerSecond / old.PerSecond, "times", Better.Higher, 1 / RegressionMax);
            if (setting != "one") continue;
            Add($"{id}/older_allocated_kb", old.AllocatedKB, "kB", Better.Lower);
            Add($"{id}/allocated_kb", own.AllocatedKB, "kB", Better.Lower, work is "job" or EnqueuedCall ? 30 : null);
        }
    }

    private async Task CompareLatencyAsync(string work, Engine before, Engine now)
    {
        var figures = await Engine.AlternateAsync(work, (before, 1), (now, 1));
        Add($"alone/{work}/older_p50_ms", figures[0].P50Ms, "ms", Better.Lower);
        Add($"alone/{work}/p50_ms", figures[1].P50Ms, "ms", Better.Lower);
        Add($"alone/{work}/p50_ratio", figures[0].P50Ms / figures[1].P50Ms, "times", Better.Higher, 1 / RegressionMax);
    }

    private async Task<Engine> StartThreeAsync(string load)
    {
        var first = await StartNodeAsync(load);
        var second = await StartAsync(load, "node", NewDirectory(), first.Address);
        return new Engine([first, second, await StartAsync(load, "node", NewDirectory(), first.Address)]);
    }

    private static ProcessStartInfo StartOf(string load, bool hasProfiles, params string[] arguments) =>
        new("dotnet", [load, .. arguments]) { Environment = { ["DOTNET_TieredPGO"] = hasProfiles ? "1" : "0" } };

    private Task<LoadProcess> StartNodeAsync(string load) => StartAsync(load, "node", NewDirectory());

    private Task<LoadProcess> StartAsync(string load, params string[] arguments) =>
        StartAsync(StartOf(load, hasProfiles: false, arguments));

    private async Task<LoadProcess> StartAsync(ProcessStartInfo start)
    {
        _running.Push(await LoadProcess.StartAsync(start));
        return _running.Peek();
    }

    private string NewDirectory() => Directory.CreateDirectory(Path.Combine(directory, Path.GetRandomFileName())).FullName;

    private void Add(string id, double value, string unit, Better better, double? target = null)
    {
        Console.Error.WriteLine(FormattableString.Invariant($"{id} {value:0.###}"));
        _measures.Add(new Measure(id, value, unit, better, target));
    }
}
