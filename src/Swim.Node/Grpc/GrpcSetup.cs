using Microsoft.Extensions.DependencyInjection;
using Swim.Node.Calls;

namespace Swim.Node.Grpc;

/// <summary>The gRPC server, and how large the messages of each service may be.</summary>
internal static class GrpcSetup
{
    public const int RequestBytesMax = 40 << 20;
    private const int PeerMessageBytesMax = 32 << 20;

    public static void Add(IServiceCollection services) =>
        services.AddGrpc(static grpc =>
        {
            grpc.MaxReceiveMessageSize = RequestBytesMax;
            grpc.MaxSendMessageSize = PeerMessageBytesMax;
            // Its catch-all would answer every unknown HTTP path of two parts with 405; ErrorTrailer answers unknown services.
            grpc.IgnoreUnknownServices = true;
            grpc.Interceptors.Add<TrailerLimit>();
        }).AddServiceOptions<PeerService>(static grpc => grpc.MaxReceiveMessageSize = PeerMessageBytesMax)
            .AddServiceOptions<WorkersService>(static grpc => grpc.MaxReceiveMessageSize = WorkersService.MessageBytesMax);
}
