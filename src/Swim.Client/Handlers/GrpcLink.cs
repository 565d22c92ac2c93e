using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Swim.Client.Security;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Handlers;

/// <summary>
/// Connects a standalone worker to a node through the <c>Workers.Connect</c> gRPC stream. Each new connection goes to the next server in
/// the list, unless it only changes the token.
/// </summary>
internal sealed class GrpcLink : INodeLink, IDisposable
{
    private readonly ServerPool _pool;

    /// <summary>Null unless the token is in a file. A token provider isn't watched, because it may create a token for each call.</summary>
    private readonly TokenChoice? _tokens;
    private bool _wasAccepted;

    /// <summary>True once the stream is about to be closed, because its token has changed.</summary>
    private volatile bool _isOutdated;

    public GrpcLink(IOptions<SwimClientOptions> options)
    {
        var credential = Credential.Of(options.Value);
        if (credential is { IsFile: true })
        {
            var tokens = _tokens = new TokenChoice(credential);
            credential = new Credential("The token file", () => tokens.Current);
        }

        // The list is shuffled, so that workers with the same list spread over the nodes. gRPC's logging is off, because the worker logs
        // each failure itself.
        _pool = new ServerPool([.. options.Value.EffectiveServers.Shuffle()], credential, NullLoggerFactory.Instance);
    }

    public bool IsRemote => true;

    public async Task<string> ConnectAsync(
        IAsyncEnumerable<WorkerMessage> outgoing, Action<NodeMessage> onMessage, CancellationToken cancel)
    {
        var server = _pool.Current;
        (_wasAccepted, _isOutdated) = (false, false);
        try
        {
            return await RunStreamAsync(server, outgoing, onMessage, cancel).ConfigureAwait(false);
        }
        finally
        {
            if (_tokens?.OnClosed(_wasAccepted) != true) _pool.MoveOnFrom(server);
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
    private async Task WriteAsync(
        IAsyncEnumerable<WorkerMessage> outgoing, IClientStreamWriter<WorkerMessage> stream, CancellationTokenSource connectionEnded)
    {
        try
        {
            await foreach (var message in outgoing.WithCancellation(connectionEnded.Token).ConfigureAwait(false))
            {
                if (message.Hello is { } hello) hello.AcceptsBatches = true;

                // The node then assigns nothing more, so no assignment is in flight when the stream closes.
                if (_isOutdated && message.Heartbeat) message.Stalled = true;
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

    private async Task<string> ReadAsync(IAsyncStreamReader<NodeMessage> stream, Action<NodeMessage> onMessage, ServerAddress server)
    {
        try
        {
            while (await stream.MoveNext().ConfigureAwait(false))
            {
                foreach (var message in stream.Current.Batch?.Messages ?? (IEnumerable<NodeMessage>)[stream.Current])
                {
                    // A node checks the grants of the token that has opened the stream, so a changed token needs a new stream.
                    if (message.Ping is not null)
                    {
                        if (_isOutdated) return "The token has changed.";
                        (_wasAccepted, _isOutdated) = (true, _tokens is { HasChanged: true });
                    }

                    onMessage(message);
                }
            }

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
