using Grpc.HealthCheck;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using ServingStatus = Grpc.Health.V1.HealthCheckResponse.Types.ServingStatus;

namespace Swim.Node.Grpc;

/// <summary>
/// Publishes changes of the node's readiness to clients that watch the gRPC health service, within one second. It starts with the first
/// call to that service. The framework's own publisher would wake the thread pool of every node each second, even if nobody watches.
/// </summary>
internal static class HealthPublisher
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    public static HealthServiceImpl Start(IServiceProvider services)
    {
        var health = new HealthServiceImpl();
        var stopping = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        _ = PublishAsync(services.GetRequiredService<Readiness>(), health, stopping);
        return health;
    }

    private static async Task PublishAsync(Readiness readiness, HealthServiceImpl health, CancellationToken stopping)
    {
        var published = ServingStatus.Unknown;
        while (!stopping.IsCancellationRequested)
        {
            var status = readiness.IsReady ? ServingStatus.Serving : ServingStatus.NotServing;
            if (status != published)
            {
                foreach (var name in StandardServices.HealthServiceNames) health.SetStatus(name, status);
                published = status;
            }

            await Task.Delay(Period, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
