using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Swim.Node.Embedding;

/// <summary>
/// Stops the start of an application that serves the API without having decided who may use it. Also marks those endpoints.
/// </summary>
internal sealed class AccessCheck : IStartupFilter
{
    /// <summary>True once the API is mapped. Until then the check is left out, since it builds all endpoints of the application.</summary>
    public bool IsNeeded { get; set; }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        next(app);
        if (!IsNeeded) return;
        var services = app.ApplicationServices;
        if (services.GetService<IOptions<AuthorizationOptions>>()?.Value.FallbackPolicy is not null) return;
        if (services.GetService<EndpointDataSource>()?.Endpoints.Any(IsUndecided) == true)
        {
            throw new InvalidOperationException(
                "MapSwim would let anybody submit and cancel workflows. Add .RequireAuthorization(), or .AllowAnonymous() to allow it.");
        }
    };

    private static bool IsUndecided(Endpoint endpoint) => endpoint.Metadata.GetMetadata<AccessCheck>() is not null
        && !endpoint.Metadata.Any(static item => item is IAuthorizeData or AuthorizationPolicy or IAllowAnonymous);
}
