using Google.Protobuf;
using Grpc.Core;
using Swim.Client;
using Swim.Core.Workflows;
using Swim.Node.Calls;

namespace Swim.Node.Api.Remote;

/// <summary>
/// Sends the unary calls of the dashboard and the HTTP API through a <c>SwimClient</c>, which adds its token and fails over between its
/// servers.
/// </summary>
internal class RemoteInvoker(SwimClient client, CancellationToken cancel) : CallInvoker
{
    /// <summary>The timeout of the dashboard's calls. It is short, because the user is waiting for a page to load.</summary>
    public static readonly TimeSpan PageTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The time limit of each call, or null to use the client's.</summary>
    public TimeSpan? CallTimeout { get; init; } = PageTimeout;

    /// <summary>The interceptor that marks each call as a user's, or null if the calls are the client's own.</summary>
    public UserForwarder? Forwarder { get; init; }

    /// <summary>Converts the client's exception to the error that the caller gets.</summary>
    public Func<SwimException, RpcException> Convert { get; init; } = ErrorOf;

    /// <summary>Returns the node's own error with all its details, or describes why no node responded.</summary>
    public static RpcException ErrorOf(SwimException failure) =>
        failure.InnerException is RpcException rejection && ApiErrors.ErrorOf(rejection) is not null
            ? rejection
            : ApiErrors.Of(failure.Status, failure.Code, failure.Message, failure.Retryable);

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => new(
        CallAsync(method, request, options.Headers), Task.FromResult(Metadata.Empty), static () => Status.DefaultSuccess,
        static () => Metadata.Empty, static () => { });

    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => throw new NotSupportedException();

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => throw new NotSupportedException();

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) => throw new NotSupportedException();

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) => throw new NotSupportedException();

    /// <summary>Throws an <see cref="RpcException"/> if the method must not be called.</summary>
    protected virtual void Authorize(IMethod method)
    {
    }

    private static TimeSpan WaitOf(IMessage request) => TimeSpan.FromMilliseconds(Math.Clamp(
        request switch
        {
            V1.SubmitWorkflowRequest submit => submit.WaitMs,
            V1.EnqueueJobRequest job => job.WaitMs,
            V1.GetWorkflowRequest get => get.WaitMs,
            V1.SignalWorkflowRequest signal => signal.WaitMs,
            _ => 0,
        },
        0, SwimClient.WaitMax.TotalMilliseconds));

    private async Task<TResponse> CallAsync<TRequest, TResponse>(Method<TRequest, TResponse> method, TRequest request, Metadata? given)
        where TRequest : class
        where TResponse : class
    {
        Authorize(method);
        RepeatableRequests.AddMissingIds((IMessage)request);
        Metadata headers = given?.Get(SensitivePaths.MaskingHeader) is { } masking ? [masking] : [];
        try
        {
            return await client.Caller.CallAsync(
                (invoker, call) => (Forwarder?.Wrap(invoker) ?? invoker).AsyncUnaryCall(method, null, call.WithHeaders(headers), request),
                WaitOf((IMessage)request), cancel, CallTimeout).ConfigureAwait(false);
        }
        catch (SwimException failure)
        {
            throw Convert(failure);
        }
    }
}
