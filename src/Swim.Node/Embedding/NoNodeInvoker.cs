using Grpc.Core;

namespace Swim.Node.Embedding;

/// <summary>
/// A gRPC invoker that fails every call as unavailable, with the given reason. It is used when a client must not fall back to the network.
/// During a build, for example, the node's port may belong to a running copy of the application.
/// </summary>
internal class NoNodeInvoker(string reason) : CallInvoker
{
    public const string InBuild = "The build runs this application to write its OpenAPI document, and starts no node "
        + "for calls after startup. Skip this call if the entry assembly is GetDocument.Insider.";

    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => throw Unavailable();

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => throw Unavailable();

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => throw Unavailable();

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) => throw Unavailable();

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) => throw Unavailable();

    protected RpcException Unavailable() => new(new Status(StatusCode.Unavailable, reason));
}
