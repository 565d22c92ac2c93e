using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;

namespace Swim.Client;

/// <summary>
/// Recovers from a lost response when there is no other server to fail over to. If the server answers a later request but not this one,
/// the request is sent again (a hedged request). The original stays open, so a server that is merely slow still has the whole timeout.
/// </summary>
/// <remarks>
/// Requests carry the same keys and IDs as in a failover, so a copy doesn't repeat their work. gRPC's own hedging policy doesn't fit: its
/// delay is fixed for a method, while ours depends on the request.
/// </remarks>
/// <param name="server">Sends the probe that tells a lost response from a slow server.</param>
/// <param name="options">The client's timeouts, and its limit on rounds.</param>
/// <param name="wait">How long the request asks the server to wait before it responds.</param>
/// <param name="onHedge">Called with the name of the method before each copy is sent.</param>
internal sealed class HedgingInterceptor(CallInvoker server, SwimClientOptions options, TimeSpan wait, Action<string> onHedge) : Interceptor
{
    // A large request may still be uploading, and a copy would take half of its bandwidth.
    private const double SlowLinkBytesPerSecond = 128 * 1024;

    // A server that was slow answers all calls at nearly the same time. The original's response is the better one, because that of a
    // copy may only say that the work is already done.
    private static readonly TimeSpan GraceForOriginal = TimeSpan.FromSeconds(1);

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
    {
        var original = continuation(request, context);
        var uploadTime = TimeSpan.FromSeconds(((IMessage)request).CalculateSize() / SlowLinkBytesPerSecond);
        var response = ResponseAsync(original, SendCopy, options.ServerTimeout + wait + uploadTime);
        return new(response, original.ResponseHeadersAsync, original.GetStatus, original.GetTrailers, original.Dispose);

        AsyncUnaryCall<TResponse> SendCopy()
        {
            onHedge(context.Method.Name);
            return continuation(request, context);
        }
    }

    private async Task<T> ResponseAsync<T>(AsyncUnaryCall<T> original, Func<AsyncUnaryCall<T>> sendCopy, TimeSpan delay)
    {
        // This also completes when the call fails. Once a response has begun, it may take as long as it needs to download.
        var responded = original.ResponseHeadersAsync;
        await WaitAtMostAsync(responded, delay).ConfigureAwait(false);
        for (var round = 1; round < options.RoundsMax && !responded.IsCompleted; round++)
        {
            if (!await AnswersOnlyOtherCallsAsync(responded).ConfigureAwait(false)) continue;

            using var copy = sendCopy();
            await WaitAtMostAsync(Task.WhenAny(responded, copy.ResponseHeadersAsync), delay).ConfigureAwait(false);
            if (!copy.ResponseHeadersAsync.IsCompleted) continue;

            // The original gets more time after an error, because its own work may be the reason why the copy was rejected.
            await Task.WhenAny(responded, copy.ResponseAsync).ConfigureAwait(false);
            var grace = copy.ResponseAsync.IsCompletedSuccessfully ? GraceForOriginal : options.ServerTimeout;
            await WaitAtMostAsync(responded, grace).ConfigureAwait(false);
            if (!responded.IsCompletedSuccessfully && IsFinal(copy.ResponseAsync)) return await copy.ResponseAsync.ConfigureAwait(false);
        }

        return await original.ResponseAsync.ConfigureAwait(false);
    }

    // A slow server must not get a copy, because that could change the outcome of the original. Unlike a health check, a lookup waits for
    // the node's state loop and disk, so its response can't overtake one that they are holding up.
    private async Task<bool> AnswersOnlyOtherCallsAsync(Task responded)
    {
        using var probe = new V1.Workflows.WorkflowsClient(server).FindWorkflowAsync(new() { Key = "lost-response-probe" });
        await WaitAtMostAsync(Task.WhenAny(responded, probe.ResponseAsync), options.ServerTimeout).ConfigureAwait(false);
        if (!probe.ResponseAsync.IsCompleted) return false;
        await WaitAtMostAsync(responded, GraceForOriginal).ConfigureAwait(false);
        return !responded.IsCompleted;
    }

    // A transient failure such as BUSY, or an error from a proxy, says nothing about the original, which may still succeed.
    private static bool IsFinal(Task response) => response.IsCompletedSuccessfully
        || (response.Exception?.InnerException is RpcException failure && CallFailure.IsPermanentRejection(failure));

    private async Task WaitAtMostAsync(Task task, TimeSpan timeout) =>
        await task.WaitAsync(timeout, options.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
