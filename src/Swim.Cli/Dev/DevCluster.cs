using System.Net;
using Microsoft.Extensions.Logging;
using Swim.Node;
using Swim.Node.Configuration;

namespace Swim.Cli.Dev;

/// <summary>
/// The cluster of <c>swim dev</c>: several nodes that run in this process and communicate over loopback. Disposing the cluster stops the
/// nodes.
/// </summary>
internal sealed class DevCluster : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    // With the default segment size, many nodes could fill a temporary directory that is backed by memory.
    private const int LogSegmentBytes = 8 << 20;

    private readonly List<NodeHost> _nodes = [];

    private DevCluster()
    {
    }

    public IReadOnlyList<NodeHost> Nodes => _nodes;

    /// <summary>Waits until a node fails, and returns its exception. A node that leaves the cluster doesn't count as a failure.</summary>
    public async Task<Exception> WaitForFailureAsync()
    {
        // The list never becomes empty, because the last node of a cluster can't leave.
        for (var running = _nodes.ConvertAll(static node => node.Completion); ;)
        {
            var completed = await Task.WhenAny(running).ConfigureAwait(false);
            if (completed.Exception?.InnerException is { } exception) return exception;
            running.Remove(completed);
        }
    }

    /// <summary>Starts the nodes. If one fails to start or the token is cancelled, the nodes that did start are stopped.</summary>
    public static async Task<DevCluster> StartAsync(
        DevOptions devOptions, DevDirectory directory, int nodes, LogLevel level, CancellationToken cancel)
    {
        var cluster = new DevCluster();
        try
        {
            // The first node starts alone, because its port may be assigned dynamically and the other nodes need it as their seed. It also
            // warms up the JIT for them.
            cluster._nodes.Add(await NodeHost.StartAsync(CreateOptions(0, []), cancel).ConfigureAwait(false));
            if (devOptions.HasTls) LocalNodeAddress.Save(cluster._nodes[0].Parts.Options, cluster._nodes[0].GrpcPort);
            var first = new HostPort(IPAddress.Loopback.ToString(), cluster._nodes[0].GrpcPort);
            await cluster.AddAsync(
                [.. Enumerable.Range(1, nodes - 1).Select(node => CreateOptions(node, [first]))], cancel).ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        NodeOptions CreateOptions(int node, IReadOnlyList<HostPort> seeds) => new()
        {
            DataDirectory = directory.DataDirectoryOf(node),
            AllowUnsafeStorage = true,
            Cluster = directory.Cluster,
            Name = $"n{node + 1}",
            Bind = IPAddress.Loopback.ToString(),
            GrpcPort = devOptions.PortOf(node),
            HttpPort = devOptions.Port == 0 ? 0 : devOptions.PortOf(node) + 1,
            UdpPort = devOptions.Port == 0 ? 0 : devOptions.PortOf(node) + 2,
            Seeds = seeds,
            Tls = devOptions.HasTls ? TlsMode.On : TlsMode.Off,
            Join = node == 0 ? null : cluster._nodes[0].Parts.Security?.NewJoinToken(),
            AllowShell = devOptions.AllowShell,
            Secrets = devOptions.Secrets,
            PoolsFile = node == 0 ? devOptions.PoolsFile : null,
            McpServersFile = node == 0 ? devOptions.McpServersFile : null,
            HttpAllow = [IPNetwork.Parse("127.0.0.0/8"), IPNetwork.Parse("::1/128")],
            LogSegmentBytes = LogSegmentBytes,
            // The nodes share the memory of one process.
            MemoryMib = (int)Math.Max(64, (GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 20) / nodes),
            LogLevel = level,
        };
    }

    /// <summary>Waits until every node sees all other nodes and is planning work, or until a node has stopped.</summary>
    public async Task WaitUntilReadyAsync(CancellationToken cancel)
    {
        while (!_nodes.TrueForAll(node => node.PlansAmong == _nodes.Count) && !_nodes.Exists(static node => node.Completion.IsCompleted))
            await Task.Delay(PollInterval, cancel).ConfigureAwait(false);
    }

    /// <summary>Shuts the nodes down gracefully. A node that has failed is skipped, because it must not write anything more.</summary>
    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(
            _nodes.Where(static node => !node.Completion.IsFaulted).Select(static node => Task.Run(node.StopAsync))).ConfigureAwait(false);

    /// <summary>
    /// Starts nodes in parallel. The nodes that started are recorded even if another fails, so that they are stopped on disposal.
    /// </summary>
    private async Task AddAsync(IReadOnlyList<NodeOptions> options, CancellationToken cancel)
    {
        var starts = options.Select(nodeOptions => Task.Run(() => NodeHost.StartAsync(nodeOptions, cancel), CancellationToken.None))
            .ToList();
        var all = Task.WhenAll(starts);
        await ((Task)all).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _nodes.AddRange(starts.Where(static start => start.IsCompletedSuccessfully).Select(static start => start.Result));
        await all.ConfigureAwait(false);
    }
}
