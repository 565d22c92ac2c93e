using Grpc.HealthCheck;
using Microsoft.Extensions.Hosting;
using ServingStatus = Grpc.Health.V1.HealthCheckResponse.Types.ServingStatus;

namespace Swim.Node.Grpc;

/// <summary>
/// Tells those who watch the health service of a change, within a second. The framework's publisher would build a whole report each
/// second, which costs an idle node about as much as its state loop.
/// </summary>
internal sealed class HealthPublisher(Readiness readiness, HealthServiceImpl health) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var told = ServingStatus.Unknown;
        while (!stoppingToken.IsCancellationRequested)
        {
            var status = readiness.IsReady ? ServingStatus.Serving : ServingStatus.NotServing;
            if (status != told)
            {
                foreach (var name in StandardServices.WithHealth) health.SetStatus(name, status);
                told = status;
            }

            await Task.Delay(Period, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
