using Grpc.Core;
using Swim.Node.Platform;

namespace Swim.Node.Embedding;

/// <summary>
/// A gRPC invoker for a node that is starting or restarting. It delays a unary call until <paramref name="started"/> completes, and then
/// passes the call to the invoker that <paramref name="next"/> returns, if there is one. A streaming call fails immediately, and its caller
/// retries.
/// </summary>
internal sealed class WaitingInvoker(Task started, Func<CallInvoker?> next, string reason, CancellationToken closed) : NoNodeInvoker(reason)
{
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        return new(GetResponseAsync(), Task.FromResult(Metadata.Empty), static () => Status.DefaultSuccess, static () => [],
            static () => { });

        async Task<TResponse> GetResponseAsync()
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(options.CancellationToken, closed);
            if (options.Deadline is { } deadline) Deadlines.CancelAt(limit, deadline);
            await started.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (limit.IsCancellationRequested || next() is not { } invoker) throw Unavailable();
            using var call = invoker.AsyncUnaryCall(method, host, options, request);
            return await call.ResponseAsync.ConfigureAwait(false);
        }
    }
}
