using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Swim.Client.Chores;

/// <summary>
/// Hosts all of an application's <c>PeriodicService</c> instances, and runs each in its own loop until the application stops.
/// </summary>
internal sealed class ChoreService(IServiceProvider services) : BackgroundService
{
    /// <summary>Registers a periodic service and its health check, unless it is already registered.</summary>
    public static void Add<T>(IServiceCollection services, string healthCheck)
        where T : Chore
    {
        if (services.Any(static service => service.ServiceType == typeof(T))) return;
        services.AddSingleton<T>().AddSingleton<Chore>(static all => all.GetRequiredService<T>());
        services.AddHostedService<ChoreService>();
        SwimHealthCheck.Add<T>(services, healthCheck);
    }

    public override Task StartAsync(CancellationToken cancellationToken) =>
        BuildTime.IsNow ? Task.CompletedTask : base.StartAsync(cancellationToken);

    // The services are resolved only now, because they need the client, and creating the client may start the application's node.
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(services.GetServices<Chore>().Select(chore => chore.RepeatAsync(stoppingToken)));
}
