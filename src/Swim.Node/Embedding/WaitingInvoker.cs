using Grpc.Core;

namespace Swim.Node.Embedding;

/// <summary>
/// Holds a call until the node has <paramref name="started"/>, and then gives it to the <paramref name="next"/> invoker, if there is one.
/// A stream fails at once, and its follower asks again.
/// </summary>
internal sealed class WaitingInvoker(Task started, Func<CallInvoker?> next, string reason, CancellationToken closed) : NoNodeInvoker(reason)
{
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        return new(AnswerAsync(), Task.FromResult(Metadata.Empty), static () => Status.DefaultSuccess, static () => [], static () => { });

        async Task<TResponse> AnswerAsync()
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(options.CancellationToken, closed);
            if (options.Deadline is { } deadline) limit.CancelAfter(new TimeSpan(Math.Max(0, (deadline - DateTime.UtcNow).Ticks)));
            await started.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (limit.IsCancellationRequested || next() is not { } invoker) throw Unavailable();
            using var call = invoker.AsyncUnaryCall(method, host, options, request);
            return await call.ResponseAsync.ConfigureAwait(false);
        }
    }
}
