using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Swim.Node.Serving;

namespace Swim.Node.Grpc;

/// <summary>Applies <see cref="ResponseMasker"/> to gRPC calls.</summary>
internal sealed class MaskingInterceptor(IApiNode node) : Interceptor
{
    public override Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
    {
        return ResponseMasker.Applies(context) ? CallAndMaskAsync() : continuation(request, context);

        async Task<TResponse> CallAndMaskAsync() => await new ResponseMasker(node, context)
            .MaskAsync((IMessage)request, await continuation(request, context).ConfigureAwait(false)).ConfigureAwait(false);
    }

    public override Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request, IServerStreamWriter<TResponse> responseStream, ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation) => continuation(
        request,
        ResponseMasker.Applies(context) ? new ResponseMasker(node, context).Wrap((IMessage)request, responseStream) : responseStream,
        context);
}
