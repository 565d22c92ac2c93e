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

/// <summary>What generic tools ask of any gRPC server: its health, and by reflection the services meant for clients.</summary>
internal static class StandardServices
{
    // Those of the API share one status, since none of them works without the others.
    private static readonly string[] Named =
        ["swim.v1.Workflows", "swim.v1.Cluster", "swim.v1.Workers", "swim.v1.Schedules", "swim.v1.Namespaces"];

    // Not the service between nodes.
    private static FileDescriptor[] Shown =>
    [
        WorkflowsReflection.Descriptor, ClusterReflection.Descriptor, WorkersReflection.Descriptor, HealthReflection.Descriptor,
        SchedulesReflection.Descriptor, NamespacesReflection.Descriptor,
        global::Grpc.Reflection.V1.ReflectionReflection.Descriptor, global::Grpc.Reflection.V1Alpha.ReflectionReflection.Descriptor,
    ];

    /// <summary>Has them; needs a <see cref="Readiness"/>.</summary>
    public static void Add(IServiceCollection services)
    {
        services.AddGrpcHealthChecks(static health => Array.ForEach(Named, name => health.Services.Map(name, static _ => true))).AddCheck<Readiness>("ready");
        services.RemoveAll<IHealthCheckPublisher>().AddSingleton(HealthPublisher.Start);
        services.AddSingleton(static _ => new ReflectionServiceImpl(Shown.SelectMany(static file => file.Services)));
        services.AddSingleton(static _ => new ReflectionV1ServiceImpl(Shown.SelectMany(static file => file.Services)));
        services.AddGrpcReflection();
    }

    /// <summary>Serves them.</summary>
    public static void Map(IEndpointRouteBuilder web)
    {
        web.MapGrpcHealthChecksService();
        web.MapGrpcService<HealthList>();
        web.MapGrpcReflectionService();
    }

    /// <summary>All names that have a status of their own; the empty one is the node.</summary>
    public static IEnumerable<string> WithHealth => Named.Prepend("");
}
