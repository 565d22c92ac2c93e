using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.Client.Handlers;
using Swim.Client.Hosting;
using Swim.Node.Embedding;
using Swim.Testing.Engine;

namespace Swim.Testing;

/// <summary>Provides an extension method that runs an application on a <see cref="SwimTestCluster"/>.</summary>
public static class SwimTestRegistration
{
    private static readonly Type[] ReplacedServices = [typeof(EmbeddedNode), typeof(WorkerService), typeof(PeriodicServiceHost)];

    /// <summary>Replaces the application's node, or the cluster that it connects to, with a <see cref="SwimTestCluster"/>.</summary>
    /// <param name="services">The application's service collection.</param>
    /// <param name="options">The cluster's options, or <see langword="null"/> to use the defaults.</param>
    /// <returns>The same service collection, so that you can chain calls.</returns>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of range.</exception>
    /// <exception cref="InvalidOperationException">
    /// The application hasn't called <c>AddSwimNode</c>, <c>AddSwimWorker</c> or <c>AddSwimClient</c> yet.
    /// </exception>
    /// <remarks>
    /// Call this method after the application's own registrations, for example in <c>ConfigureTestServices</c>. The application keeps its
    /// handlers, recurring jobs, outboxes and other services.
    /// </remarks>
    /// <example>
    /// <code>
    /// await using var factory = new WebApplicationFactory&lt;Program&gt;()
    ///     .WithWebHostBuilder(host => host.ConfigureTestServices(s => s.AddSwimTestCluster()));
    /// var cluster = factory.Services.GetRequiredService&lt;SwimTestCluster&gt;();
    ///
    /// await factory.CreateClient().PostAsync("/users/7/welcome", null);
    /// await cluster.SettleAsync();
    /// </code>
    /// </example>
    public static IServiceCollection AddSwimTestCluster(this IServiceCollection services, SwimTestOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        options ??= new SwimTestOptions();
        options.Validate();
        if (!services.Any(static service => service.ServiceType == typeof(SwimClient)))
        {
            throw new InvalidOperationException(
                "AddSwimTestCluster must come after AddSwimNode, AddSwimWorker or AddSwimClient. Call it in ConfigureTestServices.");
        }

        // An application that is only a client gets an empty set of handlers.
        _ = new SwimBuilder(services);
        foreach (var service in services.Where(IsReplaced).ToList()) services.Remove(service);
        services.RemoveAll<INodeLink>().RemoveAll<EmbeddedNode>().RemoveAll<IApplicationNode>().RemoveAll<ILocalNodes>()
            .RemoveAll<TestNodes>();
        services.AddSingleton(provider => new TestNodes(options, provider))
            .AddHostedService(static provider => provider.GetRequiredService<TestNodes>());
        services.AddSingleton<IApplicationNode>(static provider => provider.GetRequiredService<TestNodes>());
        services.AddSingleton<ILocalNodes>(static provider => provider.GetRequiredService<TestNodes>());
        services.TryAddSingleton(static provider => new SwimTestCluster(provider));
        services.AddOptions<SwimClientOptions>().PostConfigure<TestNodes>(static (client, nodes) => nodes.Configure(client));
        return services.PostConfigure<HealthCheckServiceOptions>(ReplaceHealthCheck);
    }

    private static bool IsReplaced(ServiceDescriptor service) =>
        service is { IsKeyedService: false } && service.ServiceType == typeof(IHostedService)
        && ReplacedServices.Contains(service.ImplementationType ?? service.ImplementationFactory?.Method.ReturnType);

    private static void ReplaceHealthCheck(HealthCheckServiceOptions health)
    {
        foreach (var check in health.Registrations.Where(static check => check.Name == SwimWorkerRegistration.Name))
            check.Factory = SwimHealthCheck.Create<TestNodes>;
    }
}
