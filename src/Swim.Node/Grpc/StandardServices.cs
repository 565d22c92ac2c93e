using Google.Protobuf.Reflection;
using Grpc.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.HealthV1;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Adds the standard gRPC services that generic tools expect: health checks, and server reflection for the services that clients use.
/// </summary>
internal static class StandardServices
{
    // The API's services share one health status, because none of them works without the others.
    private static readonly string[] ApiServiceNames =
        ["swim.v1.Workflows", "swim.v1.Cluster", "swim.v1.Workers", "swim.v1.Schedules", "swim.v1.Namespaces"];

    // The service that nodes use among themselves is deliberately left out.
    private static FileDescriptor[] ReflectedFiles =>
    [
        WorkflowsReflection.Descriptor, ClusterReflection.Descriptor, WorkersReflection.Descriptor, HealthReflection.Descriptor,
        SchedulesReflection.Descriptor, NamespacesReflection.Descriptor,
        global::Grpc.Reflection.V1.ReflectionReflection.Descriptor, global::Grpc.Reflection.V1Alpha.ReflectionReflection.Descriptor,
    ];

    /// <summary>Registers the services. A <see cref="Readiness"/> must be registered too.</summary>
    public static void Add(IServiceCollection services)
    {
        services.AddGrpcHealthChecks(static health => Array.ForEach(ApiServiceNames, name => health.Services.Map(name, static _ => true)))
            .AddCheck<Readiness>("ready");
        services.RemoveAll<IHealthCheckPublisher>().AddSingleton(HealthPublisher.Start);
        services.AddSingleton(static _ => new ReflectionServiceImpl(ReflectedFiles.SelectMany(static file => file.Services)));
        services.AddSingleton(static _ => new ReflectionV1ServiceImpl(ReflectedFiles.SelectMany(static file => file.Services)));
        services.AddGrpcReflection();
    }

    /// <summary>Maps the services' endpoints.</summary>
    public static void Map(IEndpointRouteBuilder web)
    {
        web.MapGrpcHealthChecksService();
        web.MapGrpcService<HealthList>();
        web.MapGrpcReflectionService();
    }

    /// <summary>All service names that have a health status. The empty name stands for the whole node.</summary>
    public static IEnumerable<string> HealthServiceNames => ApiServiceNames.Prepend("");
}
