using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Core.Primitives;
using Swim.Node.Api;
using Swim.Node.Calls;
using Swim.Node.Embedding;
using Swim.Node.Http;
using Swim.Node.Web;

namespace Swim.Node;

/// <summary>Makes an application a node: its instances are the cluster.</summary>
public static class SwimNodeRegistration
{
    private const string Description = "/openapi.json";

    /// <summary>
    /// Runs a node, and the handlers that are added to the result. Also adds a <see cref="SwimClient"/> that uses this node, and the
    /// health check <c>swim</c>. Calls add up. If the node fails or leaves its cluster, the application stops.
    /// </summary>
    /// <exception cref="InvalidOperationException">The application is a worker already.</exception>
    public static SwimBuilder AddSwimNode(this IServiceCollection services, Action<SwimNodeOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (configure is not null) services.Configure(configure);
        if (!SwimWorkerRegistration.TryAddLink<LocalLink>(services)) return new SwimBuilder(services);
        services.AddSingleton<EmbeddedNode>().AddHostedService(static all => all.GetRequiredService<EmbeddedNode>());
        services.AddSingleton<IOwnNode>(static all => all.GetRequiredService<EmbeddedNode>());
        services.AddSingleton<ILocalNodes>(static all => all.GetRequiredService<IOwnNode>());
        services.AddSingleton<AccessCheck>().AddSingleton<IStartupFilter>(static all => all.GetRequiredService<AccessCheck>());
        services.AddHealthChecks().AddCheck<IOwnNode>(SwimWorkerRegistration.Name);
        services.AddSwimClient().AddOptions<SwimClientOptions>().Configure<IOwnNode>(static (client, node) => node.Configure(client));
        // Also without a schedule in the code: the last one may just have been taken out.
        ScheduleKeeper.AddTo(services);
        return new SwimBuilder(services);
    }

    /// <summary>
    /// Serves the web page and the HTTP API below <paramref name="prefix"/>. The application does not start unless the result gets
    /// <c>RequireAuthorization</c> or <c>AllowAnonymous</c>, or there is a fallback policy.
    /// </summary>
    /// <exception cref="InvalidOperationException">The application is no node.</exception>
    [SuppressMessage("ApiDesign", "RS0027", Justification = "The longer overload has no optional parameter, so no call is ambiguous.")]
    public static IEndpointConventionBuilder MapSwim(this IEndpointRouteBuilder endpoints, string prefix = "/swim") =>
        Map(endpoints, prefix, null);

    /// <summary>
    /// The same, but only those who also pass the authorization policy named <paramref name="changePolicy"/> may change anything. The
    /// others see no buttons, and their changes are refused with 403. Who may read is still decided on the result.
    /// </summary>
    /// <exception cref="InvalidOperationException">The application is no node, or has no authorization services.</exception>
    public static IEndpointConventionBuilder MapSwim(this IEndpointRouteBuilder endpoints, string prefix, string changePolicy)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(changePolicy);
        if (endpoints.ServiceProvider.GetService<IServiceProviderIsService>()?.IsService(typeof(IPolicyEvaluator)) == false)
            throw new InvalidOperationException("MapSwim with a policy for changes needs AddAuthorization.");
        return Map(endpoints, prefix, new ChangePolicy(changePolicy));
    }

    private static RouteGroupBuilder Map(IEndpointRouteBuilder endpoints, string prefix, ChangePolicy? changes)
    {
        var node = endpoints.ServiceProvider.GetService<IOwnNode>()
            ?? throw new InvalidOperationException("MapSwim needs AddSwimNode.");
        var (group, routes) = (endpoints.MapGroup(prefix), ApiMethods.RoutesOf(node.Api));
        foreach (var route in routes) MapRoute(route, isChange: route.Rule.Role > Role.Read);
        var site = new WebSite(async context => await VisitorOfAsync(context, node, changes).ConfigureAwait(false));
        // After a route that the application has for the same path.
        foreach (var route in site.Routes) MapRoute(route, isChange: route.Methods.Contains(HttpMethods.Post)).WithOrder(1);
        group.MapGet(Description, Hosted(
            context => ProtoJson.WriteAsync(
                context, ProtoJson.ContentType, OpenApi.Write(routes, HttpRoute.BaseOf(context.Request, Description)))));
        // A test cluster that stands in for the servers of a worker has no such check.
        var check = endpoints.ServiceProvider.GetService<AccessCheck>() ?? new AccessCheck();
        check.IsNeeded = true;
        return group.WithMetadata(check);

        IEndpointConventionBuilder MapRoute(HttpRoute route, bool isChange)
        {
            var serve = isChange && changes is not null ? changes.Guard(route.ServeAsync) : route.ServeAsync;
            return group.MapMethods(route.Pattern, route.Methods, Audited(node, route.Rule, Hosted(serve)));
        }
    }

    private static async Task<Visitor> VisitorOfAsync(HttpContext context, IOwnNode node, ChangePolicy? changes)
    {
        var onlyReads = changes is not null && !await changes.AllowsAsync(context).ConfigureAwait(false);
        return Visitor.Of(context, await node.Api.ConfigureAwait(false), isInApplication: true) with { OnlyReads = onlyReads };
    }

    // With TLS, the application's user is kept with the workflow and named in the audit trail.
    private static RequestDelegate Audited(IOwnNode node, MethodRule rule, RequestDelegate handle) => async context =>
    {
        var gate = (await node.Api.WaitAsync(context.RequestAborted).ConfigureAwait(false)).Gate;
        await (gate?.InvokeHostedAsync(context, rule, handle) ?? handle(context)).ConfigureAwait(false);
    };

    // A watch would keep the application from stopping; its client continues at another instance.
    private static RequestDelegate Hosted(RequestDelegate handle) => async context =>
    {
        var stopping = context.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        using var ending = HttpMethods.IsGet(context.Request.Method) ? stopping.Register(context.Abort) : default;
        await HttpFailures.InvokeAsync(context, handle).ConfigureAwait(false);
    };
}
