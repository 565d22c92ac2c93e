using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Handlers;
using Swim.Core.Execution.Workers;
using Swim.Node.Grpc;
using Swim.Node.Serving;

namespace Swim.Node.Mcp;

/// <summary>A worker in the node's process that serves one list of tools.</summary>
internal sealed class McpWorker : IAsyncDisposable
{
    private static readonly TimeSpan ReconnectPause = TimeSpan.FromMilliseconds(200);

    private readonly CancellationTokenSource _over = new();
    private readonly NodeParts _parts;
    private readonly Task _serving;

    public McpWorker(NodeParts parts, V1.WorkerPool pool, RunAttempt run, Action<string> onRefused)
    {
        _parts = parts;
        State = new WorkerState((id, tokens) => new() { WorkerId = id, Pools = { pool }, Tokens = { tokens } }, run, NullLogger.Instance)
        {
            Id = $"{pool.Name}-{Random.Shared.GetHexString(6, lowercase: true)}",
        };
        _serving = ServeAsync(onRefused);
    }

    public WorkerState State { get; }

    /// <summary>Attempts that still run are lost.</summary>
    public async ValueTask DisposeAsync()
    {
        await _over.CancelAsync().ConfigureAwait(false);
        await _serving.ConfigureAwait(false);
        _parts.State.Connections.Tell(new WorkerExited(State.Id));
        State.StopAll("the connection has ended.");
        _over.Dispose();
    }

    // A node refuses workers until it has joined, and beyond its limits.
    private async Task ServeAsync(Action<string> onRefused)
    {
        var service = new WorkersService(_parts);
        for (var refusals = 0; !_over.IsCancellationRequested;)
        {
            var hadJoined = _parts.State.PlansAmong > 0;
            var reason = await ServeOnceAsync(service).ConfigureAwait(false);
            State.OnDisconnected();
            if (hadJoined && !_over.IsCancellationRequested && int.IsPow2(++refusals)) onRefused(reason);
            await Task.Delay(ReconnectPause, _over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Whatever ends one connection, the next is tried: else the server would look connected and get no task.
    private async Task<string> ServeOnceAsync(WorkersService service)
    {
        try
        {
            return await service.ServeInProcessAsync(State.OutgoingAsync(), State.OnMessage, _over.Token).ConfigureAwait(false);
        }
        catch (Exception fault)
        {
            return fault.Message;
        }
    }
}
