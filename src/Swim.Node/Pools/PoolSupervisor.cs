using System.Net;
using Swim.Node.Configuration;
using Swim.Node.Mcp;
using Swim.Node.Observability;
using Swim.Node.Serving;

namespace Swim.Node.Pools;

/// <summary>Runs all elastic pools and MCP servers of a node, until it is disposed.</summary>
internal sealed class PoolSupervisor(PoolFiles files, Action<Exception> onFatal) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly List<Task> _running = [];

    /// <summary>The pools of the MCP servers, whether they are connected or not.</summary>
    public IReadOnlyList<string> McpPools { get; } = [.. files.Servers.Select(static server => server.Pool)];

    public void Start(NodeParts parts, int grpcPort, PoolLog log, PoolMetrics metrics)
    {
        var node = new HostPort(LocalAddress(IPAddress.Parse(parts.Options.Bind)).ToString(), grpcPort);
        var credentials = parts.Security?.PoolVariables ?? [];
        _running.AddRange(files.Pools.Select(
            pool => RunAsync(new ElasticPool(pool, parts.State, node, log, metrics) { Credentials = credentials }.RunAsync)));
        _running.AddRange(files.Servers.Select(server => RunAsync(new McpPool(server, parts, log, metrics).RunAsync)));
    }

    /// <summary>
    /// Stops all pools, and gives running attempts a few seconds to finish. The node must keep serving its workers until then.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_running).ConfigureAwait(false);
        _stopping.Dispose();
    }

    private static IPAddress LocalAddress(IPAddress bind) =>
        bind.Equals(IPAddress.Any) || bind.Equals(IPAddress.IPv6Any) ? IPAddress.Loopback : bind;

    private async Task RunAsync(Func<CancellationToken, Task> run)
    {
        try
        {
            await Task.Run(() => run(_stopping.Token)).ConfigureAwait(false);
        }
        catch (Exception exception) when (!_stopping.IsCancellationRequested)
        {
            onFatal(exception);
        }
        catch (OperationCanceledException)
        {
            // A pool normally stops this way. Any other exception during shutdown is thrown from DisposeAsync.
        }
    }
}
