using Google.Protobuf;
using Grpc.Core;
using Swim.HealthV1;
using ServingStatus = Swim.HealthV1.HealthCheckResponse.Types.ServingStatus;

namespace Swim.Node.Grpc;

/// <summary>Implements the <c>List</c> method of grpc.health.v1, which the gRPC health check package doesn't provide.</summary>
[BindServiceMethod(typeof(HealthList), nameof(Bind))]
internal class HealthList(Readiness readiness)
{
    /// <summary>The method's definition, as clients call it.</summary>
    public static Method<HealthListRequest, HealthListResponse> Method { get; } = new(
        MethodType.Unary, "grpc.health.v1.Health", nameof(List), MarshallerOf(HealthListRequest.Parser),
        MarshallerOf(HealthListResponse.Parser));

    /// <summary>Registers the method with the gRPC server.</summary>
    public static void Bind(ServiceBinderBase binder, HealthList? service) =>
        binder.AddMethod(Method, service is null ? null : new UnaryServerMethod<HealthListRequest, HealthListResponse>(service.List));

    /// <summary>Returns the health status of every service. The gRPC server requires a service method to be virtual.</summary>
    public virtual Task<HealthListResponse> List(HealthListRequest request, ServerCallContext context)
    {
        var status = new HealthCheckResponse { Status = readiness.IsReady ? ServingStatus.Serving : ServingStatus.NotServing };
        return Task.FromResult(
            new HealthListResponse { Statuses = { StandardServices.HealthServiceNames.ToDictionary(static name => name, _ => status) } });
    }

    private static Marshaller<T> MarshallerOf<T>(MessageParser<T> parser) where T : IMessage<T> =>
        Marshallers.Create(static message => message.ToByteArray(), parser.ParseFrom);
}
