using Google.Protobuf.Reflection;
using Grpc.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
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
    private static readonly FileDescriptor[] Shown =
    [
        WorkflowsReflection.Descriptor, ClusterReflection.Descriptor, WorkersReflection.Descriptor, HealthReflection.Descriptor,
        SchedulesReflection.Descriptor, NamespacesReflection.Descriptor,
        global::Grpc.Reflection.V1.ReflectionReflection.Descriptor, global::Grpc.Reflection.V1Alpha.ReflectionReflection.Descriptor,
    ];

    /// <summary>Has them; needs a <see cref="Readiness"/>.</summary>
    public static void Add(IServiceCollection services)
    {
        services.AddGrpcHealthChecks(static health => Array.ForEach(Named, name => health.Services.Map(name, static _ => true))).AddCheck<Readiness>("ready");
        // The shortest that it takes: so late a watch tells of a change. Of the end it tells at once.
        services.Configure<HealthCheckPublisherOptions>(static watches => (watches.Delay, watches.Period) = (TimeSpan.Zero, TimeSpan.FromSeconds(1)));
        var descriptors = Shown.SelectMany(static file => file.Services).ToList();
        services.AddSingleton(new ReflectionServiceImpl(descriptors)).AddSingleton(new ReflectionV1ServiceImpl(descriptors)).AddGrpcReflection();
    }

    /// <summary>Serves them.</summary>
    public static void Map(WebApplication web)
    {
        web.MapGrpcHealthChecksService();
        web.MapGrpcService<HealthList>();
        web.MapGrpcReflectionService();
    }

    /// <summary>All names that have a status of their own; the empty one is the node.</summary>
    public static IEnumerable<string> WithHealth => Named.Prepend("");
}
