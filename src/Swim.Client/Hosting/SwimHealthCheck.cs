using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;

namespace Swim.Client;

/// <summary>Wraps each of Swim's health checks, so that it reports the failure status that the application has chosen.</summary>
internal sealed class SwimHealthCheck(IHealthCheck inner, SwimWorkerOptions options) : IHealthCheck
{
    // Common tags such as "ready" or "live" would add these checks to an application's existing endpoints.
    private const string Tag = "swim";

    public static void Add<T>(IServiceCollection services, string name)
        where T : IHealthCheck => services.AddHealthChecks().Add(new HealthCheckRegistration(name, Create<T>, null, [Tag]));

    public static IHealthCheck Create<T>(IServiceProvider services)
        where T : IHealthCheck =>
        new SwimHealthCheck(services.GetRequiredService<T>(), services.GetRequiredService<IOptions<SwimWorkerOptions>>().Value);

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var result = await inner.CheckHealthAsync(context, cancellationToken).ConfigureAwait(false);
        if (result.Status != HealthStatus.Unhealthy) return result;
        var status = options.HealthFailureStatus ?? context.Registration?.FailureStatus ?? HealthStatus.Unhealthy;
        return new HealthCheckResult(status, result.Description, result.Exception, result.Data);
    }
}
