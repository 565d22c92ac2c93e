using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Swim.Client.Handlers;

/// <summary>
/// The health check of an application without a node. It reports whether a node has accepted its worker, and otherwise why not. It is
/// degraded while the nodes reject the application's new work.
/// </summary>
internal sealed class WorkerHealth(WorkerState state, HandlerTable handlers, SwimClient client) : IHealthCheck
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var connection = await CheckConnectionAsync(context, cancellationToken).ConfigureAwait(false);
        return connection.Status == HealthStatus.Healthy && client.Rejections.Problem is { } problem
            ? HealthCheckResult.Degraded(problem)
            : connection;
    }

    private async Task<HealthCheckResult> CheckConnectionAsync(HealthCheckContext context, CancellationToken cancellationToken)
    {
        if (handlers.Count > 0) return await state.CheckHealthAsync(context, cancellationToken).ConfigureAwait(false);
        try
        {
            // Without handlers, the application keeps no connection open.
            await client.Caller.CallAsync(
                static (invoker, call) => new V1.Cluster.ClusterClient(invoker).GetStatusAsync(new(), call), TimeSpan.Zero,
                cancellationToken, Timeout).ConfigureAwait(false);
            return HealthCheckResult.Healthy("A node answers.");
        }
        catch (SwimException failure)
        {
            return HealthCheckResult.Unhealthy(failure.Message);
        }
    }
}
