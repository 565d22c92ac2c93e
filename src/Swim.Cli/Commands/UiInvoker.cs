using Grpc.Core;
using Swim.Client;
using Swim.Core.Primitives;
using Swim.Node.Api;
using Swim.Node.Calls;

namespace Swim.Cli.Commands;

/// <summary>
/// The gRPC invoker behind <c>swim ui</c>. It sends the dashboard's calls through a <c>SwimClient</c>, which fails over between its
/// servers, and rejects calls that make changes unless they are allowed.
/// </summary>
internal sealed class UiInvoker(SwimClient client, bool allowChanges, CancellationToken cancel) : CallInvoker
{
    // The timeout is short, because the user is waiting for a page to load.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => new(
        CallAsync(method, request), Task.FromResult(Metadata.Empty), static () => Status.DefaultSuccess, static () => Metadata.Empty,
        static () => { });

    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => throw new NotSupportedException();

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => throw new NotSupportedException();

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) => throw new NotSupportedException();

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) => throw new NotSupportedException();

    private async Task<TResponse> CallAsync<TRequest, TResponse>(Method<TRequest, TResponse> method, TRequest request)
        where TRequest : class
        where TResponse : class
    {
        if (!allowChanges && ApiMethods.RoleOf(method.Name) > Role.Read)
            throw ApiErrors.Of(StatusCode.PermissionDenied, "PERMISSION_DENIED", "'swim ui' is read-only. Start it with --allow-changes.");
        try
        {
            return await client.Caller
                .CallAsync((invoker, call) => invoker.AsyncUnaryCall(method, null, call, request), TimeSpan.Zero, cancel, CallTimeout)
                .ConfigureAwait(false);
        }
        catch (SwimException failure)
        {
            throw ApiErrors.Of(failure.Status, failure.Code, failure.Message, failure.Retryable);
        }
    }
}
