using System.Diagnostics;
using Swim.Benchmarks.Peers;

namespace Swim.Benchmarks.Cluster;

/// <summary>
/// A cluster of processes that run one build of <c>tests/benchmarks/Swim.Load</c>, and a process with gRPC clients for it.
/// </summary>
/// <param name="program">The application.</param>
/// <param name="directory">Holds the nodes' data. It is deleted with the cluster.</param>
/// <param name="secrets">The folder with the files <c>keys</c> and <c>token</c>, or null to run without TLS.</param>
internal sealed class LoadCluster(string program, string directory, string? secrets) : IAsyncDisposable
{
    private const int CallerCount = 64;

    private static readonly TimeSpan FormingTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly List<LoadProcess> _nodes = [];
    private LoadProcess? _client;

    /// <summary>Starts the nodes, and waits until each of them has its share of the buckets.</summary>
    public async Task StartAsync(int size, bool hasClient)
    {
        while (_nodes.Count < size)
        {
            var data = Directory.CreateDirectory(Path.Combine(directory, $"{_nodes.Count}")).FullName;
            var start = PeersBenchmark.DefaultStartOf(program, ["member", data, .. _nodes.Take(1).Select(static seed => seed.Address)]);
            if (secrets is not null) (start.Environment["SWIM_TLS"], start.Environment["SWIM_KEYS_FILE"]) = ("on", $"{secrets}/keys");
            _nodes.Add(await LoadProcess.StartAsync(start));
        }

        var clock = Stopwatch.StartNew();
        do
        {
            if (clock.Elapsed > FormingTimeout) throw new TimeoutException($"The {size} nodes didn't form a cluster.");
            await Task.Delay(PollInterval);
        }
        while (!Array.TrueForAll(await ReadMetricsAsync(), HasJoined));

        if (hasClient) await StartClientAsync();

        bool HasJoined(Dictionary<string, long> metrics) => metrics.GetValueOrDefault("swim_members/Alive") == size
            && IsZero(metrics, "swim_ring_others") && IsZero(metrics, "swim_bootstrapping_buckets")
            && IsZero(metrics, "swim_handoff_buckets");

        static bool IsZero(Dictionary<string, long> metrics, string name) => metrics.TryGetValue(name, out var value) && value == 0;
    }

    /// <summary>Returns false if the processes were still compiling at the time limit.</summary>
    public Task<bool> WarmAsync(Workload workload, TimeSpan? limit) => JitWarmUp.RunAsync(
        ClientOf(workload) is { } client ? [.. _nodes, client] : _nodes, () => RunAsync(workload, JitWarmUp.RoundLength), limit);

    public Task<Round> RunAsync(Workload workload, TimeSpan length, int callerCount = CallerCount)
    {
        IReadOnlyList<LoadProcess> calling =
            ClientOf(workload) is { } client ? [client] : workload.Callers == Callers.OnOneNode ? [_nodes[^1]] : _nodes;
        return new Engine(calling).RunAsync(workload.Work, callerCount, length);
    }

    public async Task<Sample> MeasureAsync(Workload workload, TimeSpan length)
    {
        var metricsBefore = Sum(await ReadMetricsAsync());
        var (nodesBefore, clientBefore) = (_nodes.ConvertAll(static node => node.ReadCpu()), ClientOf(workload)?.ReadCpu());
        var round = await RunAsync(workload, length);
        var nodes = _nodes.Select((node, at) => node.ReadCpu() - nodesBefore[at]).ToList();
        var client = ClientOf(workload)?.ReadCpu() - clientBefore;
        var metrics = Sum(await ReadMetricsAsync())
            .ToDictionary(static series => series.Key, series => series.Value - metricsBefore.GetValueOrDefault(series.Key));
        return new Sample(round, nodes, client, metrics);

        static Dictionary<string, long> Sum(Dictionary<string, long>[] ofNodes) => ofNodes.SelectMany(static metrics => metrics)
            .AggregateBy(static series => series.Key, 0L, static (sum, series) => sum + series.Value).ToDictionary();
    }

    // A graceful shutdown would only add checkpoints and handovers of data that is about to be deleted.
    public async ValueTask DisposeAsync()
    {
        List<LoadProcess> processes = _client is null ? _nodes : [_client, .. _nodes];
        await Task.WhenAll(processes.Select(static process => process.KillAsync()));
        foreach (var process in processes) process.Dispose();
        if (Directory.Exists(directory)) Directory.Delete(directory, recursive: true);
    }

    private async Task StartClientAsync()
    {
        var start = PeersBenchmark.DefaultStartOf(program, ["client", .. _nodes.Select(static node => node.Address)]);
        if (secrets is not null) start.Environment["SWIM_TOKEN"] = await File.ReadAllTextAsync($"{secrets}/token");
        _client = await LoadProcess.StartAsync(start);
    }

    private LoadProcess? ClientOf(Workload workload) => workload.Callers == Callers.InClientProcess ? _client : null;

    private Task<Dictionary<string, long>[]> ReadMetricsAsync() => Task.WhenAll(_nodes.Select(static node => node.ReadMetricsAsync()));
}
