using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Handlers;
using Swim.Core.Scheduling;
using Swim.Node.Grpc;
using Swim.Node.Serving;

namespace Swim.Node.Mcp;

/// <summary>
/// An in-process worker that serves one version of a Model Context Protocol (MCP) server's tool list. It connects to its own node as any
/// worker does, and reconnects until it is disposed.
/// </summary>
internal sealed class McpWorker : IAsyncDisposable
{
    private static readonly TimeSpan ReconnectDelay = TimeSpan.FromMilliseconds(200);

    private readonly CancellationTokenSource _stopping = new();
    private readonly NodeParts _parts;
    private readonly Task _serving;

    public McpWorker(NodeParts parts, V1.WorkerPool pool, RunAttempt run, Action<string> onRejected)
    {
        _parts = parts;
        State = new WorkerState((id, tokens) => new() { WorkerId = id, Pools = { pool }, Tokens = { tokens } }, run, NullLogger.Instance)
        {
            Id = $"{pool.Name}-{Random.Shared.GetHexString(6, lowercase: true)}",
        };
        _serving = ServeAsync(onRejected);
    }

    public WorkerState State { get; }

    /// <summary>Disconnects the worker. Attempts that are still running count as lost.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _serving.ConfigureAwait(false);
        _parts.State.Connections.Post(new WorkerExited(State.Id));
        State.StopAll("the connection has ended.");
        _stopping.Dispose();
    }

    // A node rejects workers before it has joined its cluster, and when it is at its limits. Only the latter is reported, at exponentially
    // growing intervals.
    private async Task ServeAsync(Action<string> onRejected)
    {
        var service = new WorkersService(_parts);
        for (var rejections = 0; !_stopping.IsCancellationRequested;)
        {
            var hadJoined = _parts.State.PlansAmong > 0;
            var reason = await ServeOnceAsync(service).ConfigureAwait(false);
            State.OnDisconnected();
            if (hadJoined && !_stopping.IsCancellationRequested && int.IsPow2(++rejections)) onRejected(reason);
            await Task.Delay(ReconnectDelay, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Every exception leads to a reconnect. Otherwise, the server would appear connected but get no tasks.
    private async Task<string> ServeOnceAsync(WorkersService service)
    {
        try
        {
            return await service.ServeInProcessAsync(State.OutgoingAsync(), State.OnMessage, _stopping.Token).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            return exception.Message;
        }
    }
}
