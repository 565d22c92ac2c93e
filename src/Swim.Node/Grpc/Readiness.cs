using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Node.Hosting;
using Swim.Node.Serving;

namespace Swim.Node.Grpc;

/// <summary>Whether clients are best sent to this node: one answer for <c>/readyz</c> and for gRPC's health service.</summary>
internal sealed class Readiness(Task<NodeParts> parts, ConnectionPlaces places) : IHealthCheck
{
    /// <summary>True from when the node has joined its cluster until it begins to stop, but not while something keeps it from taking work.</summary>
    public bool IsReady => parts.IsCompletedSuccessfully && parts.Result is { IsReady: true, Stopping.IsCancellationRequested: false } && !places.IsFull;

    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(IsReady ? HealthCheckResult.Healthy() : HealthCheckResult.Unhealthy());
}
