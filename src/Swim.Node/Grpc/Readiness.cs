using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Node.Hosting;
using Swim.Node.Serving;

namespace Swim.Node.Grpc;

/// <summary>
/// Determines whether clients should be sent to this node. <c>/readyz</c> and the gRPC health service both use this result.
/// </summary>
internal sealed class Readiness(Task<NodeParts> parts, ConnectionLimiter connections) : IHealthCheck
{
    /// <summary>
    /// True from when the node has joined its cluster until it starts to shut down, except while it can't accept work or connections.
    /// </summary>
    public bool IsReady =>
        parts.IsCompletedSuccessfully && parts.Result is { IsReady: true, Stopping.IsCancellationRequested: false } && !connections.IsFull;

    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(IsReady ? HealthCheckResult.Healthy() : HealthCheckResult.Unhealthy());
}
