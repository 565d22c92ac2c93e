using Grpc.Core;

namespace Swim.Client;

/// <summary>Wraps a server-streaming gRPC call for a single reader, and converts its failures into <see cref="SwimException"/>.</summary>
/// <param name="call">The call in progress, which ends when this object is disposed.</param>
/// <param name="describe">Converts a failure. It throws instead if the application has cancelled the call or disposed the client.</param>
/// <param name="clock">Measures how long the stream has been open.</param>
internal sealed class ServerStream<T>(AsyncServerStreamingCall<T> call, Func<RpcException, SwimException> describe, TimeProvider clock)
    : IDisposable
{
    // A server that rejects a stream does so within this time.
    private static readonly TimeSpan EstablishedAfter = TimeSpan.FromSeconds(1);
    private long _acceptedAt;

    /// <summary>Gets whether the server accepted the stream and has kept it open for a while, even if it has sent no message.</summary>
    public bool IsEstablished => _acceptedAt != 0 && clock.GetElapsedTime(_acceptedAt) >= EstablishedAfter;

    /// <summary>Called for each message. Response headers alone don't show that the server works, since a rejection has them too.</summary>
    public Action? OnMessage { get; init; }

    /// <summary>Gets the last message that was read.</summary>
    public T Current => call.ResponseStream.Current;

    /// <summary>Waits until the server accepts the stream.</summary>
    /// <exception cref="SwimException">The server rejected the stream, or didn't accept it in time.</exception>
    public async Task AcceptedAsync(TimeSpan timeout, CancellationToken cancel)
    {
        try
        {
            await call.ResponseHeadersAsync.WaitAsync(timeout, cancel).ConfigureAwait(false);
            _acceptedAt = clock.GetTimestamp();
        }
        catch (RpcException failure)
        {
            throw describe(failure);
        }
        catch (TimeoutException)
        {
            throw describe(new RpcException(new Status(StatusCode.DeadlineExceeded, "The stream was not accepted in time.")));
        }
    }

    /// <summary>Reads the next message into <see cref="Current"/>. Returns false at the end of the stream.</summary>
    /// <exception cref="SwimException">The stream was rejected or interrupted.</exception>
    public async Task<bool> NextAsync(CancellationToken cancel)
    {
        try
        {
            if (!await call.ResponseStream.MoveNext(cancel).ConfigureAwait(false)) return false;
            OnMessage?.Invoke();
            return true;
        }
        catch (RpcException failure)
        {
            throw describe(failure);
        }
    }

    public void Dispose() => call.Dispose();
}
