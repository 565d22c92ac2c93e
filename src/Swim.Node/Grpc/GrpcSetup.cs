using Microsoft.Extensions.DependencyInjection;
using Swim.Node.Calls;

namespace Swim.Node.Grpc;

/// <summary>Registers the gRPC server, with the maximum message size of each service.</summary>
internal static class GrpcSetup
{
    public const int RequestBytesMax = 40 << 20;
    private const int PeerMessageBytesMax = 32 << 20;

    public static void Add(IServiceCollection services) =>
        services.AddSingleton<MaskingInterceptor>().AddGrpc(static grpc =>
        {
            grpc.MaxReceiveMessageSize = RequestBytesMax;
            grpc.MaxSendMessageSize = PeerMessageBytesMax;
            // The default catch-all route would respond with 405 to every unknown HTTP path that has two segments. ErrorTrailer handles
            // unknown gRPC services instead.
            grpc.IgnoreUnknownServices = true;
            grpc.Interceptors.Add<TrailerLimit>();
        }).AddServiceOptions<PeerService>(static grpc => grpc.MaxReceiveMessageSize = PeerMessageBytesMax)
            .AddServiceOptions<WorkflowsService>(static grpc => grpc.Interceptors.Add<MaskingInterceptor>())
            .AddServiceOptions<SchedulesService>(static grpc => grpc.Interceptors.Add<MaskingInterceptor>())
            .AddServiceOptions<WorkersService>(static grpc => grpc.MaxReceiveMessageSize = WorkersService.MessageBytesMax);
}
