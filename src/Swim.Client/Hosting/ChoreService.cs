using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Swim.Client.Chores;

/// <summary>Runs the chores of a program while it runs, each in a loop of its own.</summary>
internal sealed class ChoreService(IServiceProvider services) : BackgroundService
{
    /// <summary>Adds a chore with its health check, unless it is there.</summary>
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

    // They are made only now: a chore needs the client, and making that may start the program's node.
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(services.GetServices<Chore>().Select(chore => chore.RepeatAsync(stoppingToken)));
}
