using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.HostFiltering;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Swim.Client.Hosting;
using Swim.Core.Primitives;
using Swim.Node.Api;
using Swim.Node.Calls;
using Swim.Node.Http;
using Swim.Node.Web;

namespace Swim.Node.Embedding;

/// <summary>Adds the endpoints of <c>MapSwim</c> to an application, and takes each of their requests through the same checks.</summary>
internal sealed class MappedEndpoints
{
    private const string OpenApiPath = "/openapi.json";

    private readonly IServiceProvider _services;
    private readonly UserRights _rights;
    private readonly IMappedApi _api;
    private readonly HostedTransferLimiter _transfers;
    private HostGuard? _hosts;

    private MappedEndpoints(IServiceProvider services, UserRights rights)
    {
        (_services, _rights, _transfers) = (services, rights, new HostedTransferLimiter(services));
        _api = services.GetService<IApplicationNode>() is { } node ? new LocalMappedApi(node) : new RemoteMappedApi(services);
    }

    public static RouteGroupBuilder Map(IEndpointRouteBuilder endpoints, string prefix, UserRights rights)
    {
        var checks = endpoints.ServiceProvider.GetService<StartedChecks>()
            ?? throw new InvalidOperationException("MapSwim needs AddSwimNode, AddSwimWorker or AddSwimClient.");
        var mapped = new MappedEndpoints(endpoints.ServiceProvider, rights);
        checks.Add(mapped.VerifyAccessAsync);
        return mapped.MapRoutes(endpoints.MapGroup(prefix)).WithMetadata(rights);
    }

    private RouteGroupBuilder MapRoutes(RouteGroupBuilder group)
    {
        var routes = ApiMethods.RoutesOf(_api.TargetOf);
        var description = new HttpRoute(
            new(HttpMethods.Get, OpenApiPath, ""), new("GetDescription", Audience.Users, Role.Read),
            http => ProtoJson.WriteAsync(http, ProtoJson.ContentType, OpenApi.Write(routes, HttpRoute.BaseOf(http.Request, OpenApiPath))));
        foreach (var route in routes.Append(description)) MapRoute(group, route);
        var site = new WebSite(async http => await _api.VisitorOfAsync(http).ConfigureAwait(false));
        // The order gives precedence to an application's own route for the same path.
        foreach (var route in site.Routes) MapRoute(group, route).WithOrder(1);
        return group;
    }

    private IEndpointConventionBuilder MapRoute(RouteGroupBuilder group, HttpRoute route)
    {
        var serve = _transfers.Wrap(route.Rule, route.ServeAsync);
        // Errors become responses inside the call, so that the audit trail records their status.
        RequestDelegate handle = http => HttpFailures.InvokeAsync(http, serve);
        return group.MapMethods(
            route.Pattern, route.Methods, http => HttpFailures.InvokeAsync(http, _ => ServeAsync(http, route.Rule, handle)));
    }

    private async Task ServeAsync(HttpContext http, MethodRule rule, RequestDelegate handle)
    {
        var endpoint = http.GetEndpoint()!;
        // The check at startup runs only after the web server has begun to accept requests.
        await AccessCheck.VerifyAsync(_services, endpoint, _rights).ConfigureAwait(false);
        var user = await _rights.UserOfAsync(http, endpoint).ConfigureAwait(false);
        if (!UserRights.IsAuthenticated(http.User))
            (_hosts ??= await CreateHostGuardAsync(http.RequestAborted).ConfigureAwait(false)).Check(http.Request);

        // An open watch would delay the shutdown. Its client reconnects to another instance.
        var stopping = _services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        using var abortOnStop = HttpMethods.IsGet(http.Request.Method) ? stopping.Register(http.Abort) : default;
        await _api.ServeAsync(http, user, rule, handle).ConfigureAwait(false);
    }

    private async Task<HostGuard> CreateHostGuardAsync(CancellationToken cancel)
    {
        // The wildcard doesn't count as a choice, because the project templates put it into every appsettings.json.
        var names = _services.GetRequiredService<IOptions<HostFilteringOptions>>().Value.AllowedHosts.Where(static name => name != "*");
        if (_services.GetService<IApplicationNode>() is { } node)
            names = names.Concat((await node.Api.WaitAsync(cancel).ConfigureAwait(false)).Options.HttpHosts);
        return new HostGuard(
            names, static name => $"Use localhost or an IP address, require a login, or list {name} in the application's AllowedHosts.");
    }

    private async Task VerifyAccessAsync()
    {
        var endpoints = _services.GetService<EndpointDataSource>()?.Endpoints ?? [];
        foreach (var endpoint in endpoints.Where(endpoint => endpoint.Metadata.Contains(_rights)))
            await AccessCheck.VerifyAsync(_services, endpoint, _rights).ConfigureAwait(false);
    }
}
