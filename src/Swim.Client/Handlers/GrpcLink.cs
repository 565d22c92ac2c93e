using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Swim.Client.Security;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Handlers;

/// <summary>
/// Connects a standalone worker to a node through the <c>Workers.Connect</c> gRPC stream. Each new connection goes to the next server in
/// the list.
/// </summary>
internal sealed class GrpcLink(IOptions<SwimClientOptions> options) : INodeLink, IDisposable
{
    // The list is shuffled, so that workers with the same list spread over the nodes. gRPC's logging is off, because the worker logs each
    // failure itself.
    private readonly ServerPool _pool =
        new([.. options.Value.EffectiveServers.Shuffle()], Credential.Of(options.Value), NullLoggerFactory.Instance);

    public bool IsRemote => true;

    public async Task<string> ConnectAsync(
        IAsyncEnumerable<WorkerMessage> outgoing, Action<NodeMessage> onMessage, CancellationToken cancel)
    {
        var server = _pool.Current;
        try
        {
            return await RunStreamAsync(server, outgoing, onMessage, cancel).ConfigureAwait(false);
        }
        finally
        {
            _pool.MoveOnFrom(server);
        }
    }

    public void Dispose() => _pool.Dispose();

    private async Task<string> RunStreamAsync(
        int server, IAsyncEnumerable<WorkerMessage> outgoing, Action<NodeMessage> onMessage, CancellationToken cancel)
    {
        using var connectionEnded = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        using var call = new Workers.WorkersClient(_pool.InvokerOf(server)).Connect(cancellationToken: connectionEnded.Token);
        var writing = WriteAsync(outgoing, call.RequestStream, connectionEnded);
        try
        {
            return await ReadAsync(call.ResponseStream, onMessage, _pool.AddressOf(server)).ConfigureAwait(false);
        }
        finally
        {
            await connectionEnded.CancelAsync().ConfigureAwait(false);
            await writing.ConfigureAwait(false);
        }
    }

    // Throws only if producing a message fails. If the stream fails, `ReadAsync` reports the reason.
    private static async Task WriteAsync(
        IAsyncEnumerable<WorkerMessage> outgoing, IClientStreamWriter<WorkerMessage> stream, CancellationTokenSource connectionEnded)
    {
        try
        {
            await foreach (var message in outgoing.WithCancellation(connectionEnded.Token).ConfigureAwait(false))
            {
                var sending = stream.WriteAsync(message, connectionEnded.Token);
                await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!sending.IsCompletedSuccessfully) return;
            }
        }
        catch (OperationCanceledException) when (connectionEnded.IsCancellationRequested)
        {
            // The connection has ended.
        }
        catch
        {
            // Close the connection. Otherwise, the worker would keep receiving tasks without ever reporting results.
            await connectionEnded.CancelAsync().ConfigureAwait(false);
            throw;
        }
    }

    private static async Task<string> ReadAsync(
        IAsyncStreamReader<NodeMessage> stream, Action<NodeMessage> onMessage, ServerAddress server)
    {
        try
        {
            while (await stream.MoveNext().ConfigureAwait(false)) onMessage(stream.Current);
            return $"{server} has closed the stream.";
        }
        catch (RpcException failure) when (failure.StatusCode != StatusCode.Cancelled)
        {
            return CallFailure.Describe(failure, server.ToString()).Message;
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException or IOException or HttpRequestException)
        {
            return $"{server} does not answer.";
        }
    }
}
