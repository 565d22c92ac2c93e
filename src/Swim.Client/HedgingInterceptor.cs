using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.Extensions.Logging;

namespace Swim.Client;

/// <summary>
/// Recovers from a lost response when there is no other server to fail over to. If the server stays silent, the request is sent again
/// (a hedged request). The original call stays open, so a server that is merely slow still has the whole timeout to answer it.
/// </summary>
/// <remarks>
/// Requests are safe to repeat, because failover repeats them too. gRPC's own hedging policy doesn't fit: its delay is fixed for a method,
/// while ours depends on the request.
/// </remarks>
/// <param name="options">The client's timeouts, and its limit on rounds.</param>
/// <param name="wait">How long the request asks the server to wait before it responds.</param>
/// <param name="log">Gets a warning for each hedged request.</param>
/// <param name="server">The server to name in that warning.</param>
internal sealed class HedgingInterceptor(SwimClientOptions options, TimeSpan wait, ILogger log, ServerAddress server) : Interceptor
{
    // A large request may still be uploading, and a second copy would take half of its bandwidth.
    private const double SlowLinkBytesPerSecond = 128 * 1024;

    // A server that was slow answers both calls at nearly the same time. The original's response is the better one, because the other
    // may only say that the work is already done.
    private static readonly TimeSpan GraceForOriginal = TimeSpan.FromSeconds(1);

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request, ClientInterceptorContext<TRequest, TResponse> context, AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
    {
        var original = continuation(request, context);
        var uploadTime = TimeSpan.FromSeconds(((IMessage)request).CalculateSize() / SlowLinkBytesPerSecond);
        var response = FirstResponseAsync(original, SendAgain, wait + uploadTime);
        return new(response, original.ResponseHeadersAsync, original.GetStatus, original.GetTrailers, original.Dispose);

        AsyncUnaryCall<TResponse> SendAgain()
        {
            ClientLog.SendingAgain(log, server, context.Method.Name);
            return continuation(request, context);
        }
    }

    private async Task<T> FirstResponseAsync<T>(AsyncUnaryCall<T> original, Func<AsyncUnaryCall<T>> sendAgain, TimeSpan expectedDelay)
    {
        for (var sent = 1; sent < options.RoundsMax; sent++)
        {
            if (await RespondsWithinAsync(original, options.ServerTimeout + expectedDelay).ConfigureAwait(false)) break;

            using var hedge = sendAgain();
            await Task.WhenAny(original.ResponseHeadersAsync, hedge.ResponseAsync).ConfigureAwait(false);
            if (await RespondsWithinAsync(original, GraceForOriginal).ConfigureAwait(false)) break;

            // A transient failure such as BUSY says nothing about the original call, which may still succeed.
            if (hedge.ResponseAsync.Exception?.InnerException is RpcException failure && CallFailure.IsOfThisServer(failure)) continue;
            return await hedge.ResponseAsync.ConfigureAwait(false);
        }

        return await original.ResponseAsync.ConfigureAwait(false);
    }

    // Once the headers have arrived, the response isn't lost, however long its body takes. A failure of the call counts as a response.
    private async Task<bool> RespondsWithinAsync<T>(AsyncUnaryCall<T> call, TimeSpan timeout)
    {
        Task headers = call.ResponseHeadersAsync;
        await headers.WaitAsync(timeout, options.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return headers.IsCompleted;
    }
}
