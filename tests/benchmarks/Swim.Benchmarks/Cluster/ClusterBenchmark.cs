namespace Swim.Benchmarks.Cluster;

/// <summary>Measures how the cost of a job changes with the cluster's size. See docs/internals/benchmarks.md for the method.</summary>
/// <param name="options">Selects what to measure.</param>
/// <param name="directory">Holds the nodes' data. For TLS, it must contain the files <c>keys</c> and <c>token</c>.</param>
internal sealed class ClusterBenchmark(ClusterOptions options, string directory)
{
    // A node archives a job ten seconds after it finishes, so its background work follows a change of load with that delay.
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LatencyRoundLength = TimeSpan.FromSeconds(2);

    private readonly List<ClusterResult> _results = [];

    /// <summary>Runs the command, and returns its exit code. The two programs are builds of <c>tests/benchmarks/Swim.Load</c>.</summary>
    public static async Task<int> RunCommandAsync(string commit, string directory, string current, string release, string[] arguments)
    {
        ClusterOptions options;
        try
        {
            options = ClusterOptions.Parse(arguments);
        }
        catch (FormatException error)
        {
            await Console.Error.WriteLineAsync($"{error.Message}\n{ClusterOptions.Usage}");
            return 2;
        }

        var benchmark = new ClusterBenchmark(options, directory);
        foreach (var size in options.Sizes) await benchmark.RunSizeAsync(size, current, release);
        new ClusterReport(benchmark._results).Write(Console.Out, options.UsesTls ? "cluster-tls" : "cluster", commit);
        return 0;
    }

    private async Task RunSizeAsync(int size, string currentProgram, string releaseProgram)
    {
        var secrets = options.UsesTls ? directory : null;
        await using var current = new LoadCluster(currentProgram, Path.Combine(directory, ClusterReport.Current), secrets);
        await using var release = new LoadCluster(releaseProgram, Path.Combine(directory, ClusterReport.Release), secrets);
        List<(string Version, LoadCluster Cluster)> versions = [(ClusterReport.Current, current)];
        if (options.Compares) versions.Insert(0, (ClusterReport.Release, release));

        var hasClient = options.Workloads.Any(static workload => workload.Callers == Callers.InClientProcess);
        foreach (var (_, cluster) in versions) await cluster.StartAsync(size, hasClient);
        foreach (var workload in options.Workloads)
        {
            List<(LoadCluster Cluster, ClusterResult Result)> sides = [];
            foreach (var (version, cluster) in versions)
            {
                await Console.Error.WriteAsync($"{workload.Name}/{size}/{version}: ");
                var isWarm = await cluster.WarmAsync(workload, options.WarmUpLimit);
                sides.Add((cluster, new ClusterResult(workload.Name, size, version, isWarm)));
            }

            await MeasureThroughputAsync(workload, sides);
            await MeasureLatencyAsync(workload, sides);
            _results.AddRange(sides.Select(static side => side.Result));
        }
    }

    private async Task MeasureThroughputAsync(Workload workload, List<(LoadCluster Cluster, ClusterResult Result)> sides)
    {
        // The order is reversed in each round, so that a steady drift of the machine's speed favors neither side.
        var busy = sides[^1].Cluster;
        for (var round = 0; round < options.Rounds; round++)
        {
            foreach (var (cluster, result) in round % 2 == 0 ? Enumerable.Reverse(sides) : sides)
            {
                // Meanwhile, this cluster starts its background work, and the other cluster finishes its own.
                if (cluster != busy) await cluster.RunAsync(workload, SettlingTime);
                busy = cluster;
                result.Samples.Add(await cluster.MeasureAsync(workload, options.RoundLength));
                await Console.Error.WriteLineAsync(ClusterReport.DescribeLastRound(result));
            }
        }
    }

    private async Task MeasureLatencyAsync(Workload workload, List<(LoadCluster Cluster, ClusterResult Result)> sides)
    {
        await Task.WhenAll(sides.Select(side => side.Cluster.RunAsync(workload, SettlingTime, callerCount: 1)));
        for (var round = 0; round < options.Rounds; round++)
        {
            foreach (var (cluster, result) in sides)
                result.LatenciesMs.Add((await cluster.RunAsync(workload, LatencyRoundLength, callerCount: 1)).P50Ms);
        }
    }
}
