using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Client.Hosting;
using Swim.Client.Hosting.Settings;
using Swim.Client.Jobs;
using Swim.Core.Primitives;
using Swim.Node.Api;
using Swim.Node.Embedding;
using Swim.Node.Http;
using Swim.Node.Web;

namespace Swim.Node;

/// <summary>Provides extension methods that host a Swim node and its dashboard in your application.</summary>
public static class SwimNodeRegistration
{
    private const string OpenApiPath = "/openapi.json";

    /// <summary>Adds a node, which stores jobs and runs your handlers inside the application.</summary>
    /// <param name="services">The application's service collection.</param>
    /// <param name="configure">An optional callback that sets the node's options.</param>
    /// <returns>A builder that you can use to register handlers, workflows and recurring jobs.</returns>
    /// <exception cref="InvalidOperationException">The application has already called <c>AddSwimWorker</c>.</exception>
    /// <remarks>
    /// <para>
    /// This method also registers <c>ISwimJobs</c>, a <see cref="SwimClient"/> that uses the node, and a health check named <c>swim</c>. If
    /// you call it more than once, all calls configure the same node.
    /// </para>
    /// <para>A failed node restarts. The application stops if that keeps failing. See docs/guide/hosting.md.</para>
    /// </remarks>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimNode().AddTasks&lt;Mailer&gt;();
    ///
    /// public class Mailer(ILogger&lt;Mailer&gt; logger)
    /// {
    ///     [SwimTask("mail:welcome")]
    ///     public void SendWelcome(int userId) => logger.LogInformation("Welcome, user {UserId}", userId);
    /// }
    /// </code>
    /// </example>
    public static SwimBuilder AddSwimNode(this IServiceCollection services, Action<SwimNodeOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (configure is not null) services.Configure(configure);
        if (!SwimWorkerRegistration.TryAddLink<LocalLink>(services)) return new SwimBuilder(services);
        services.AddSingleton<EmbeddedNode>().AddHostedService(static provider => provider.GetRequiredService<EmbeddedNode>());
        services.AddSingleton<IApplicationNode>(static provider => provider.GetRequiredService<EmbeddedNode>());
        services.AddSingleton<ILocalNodes>(static provider => provider.GetRequiredService<IApplicationNode>());
        services.AddSingleton<AccessCheck>().AddSingleton<IStartupFilter>(static provider => provider.GetRequiredService<AccessCheck>());
        SwimHealthCheck.Add<IApplicationNode>(services, SwimWorkerRegistration.Name);
        services.AddSwimClient().AddOptions<SwimClientOptions>()
            .Configure<IApplicationNode>(static (client, node) => node.Configure(client));
        services.AddSingleton(static provider => EmbeddedSettings.DescribeSection() with
        {
            IsInEffect = setting => SettingSection.HasValue(provider.GetRequiredService<IOptions<SwimNodeOptions>>().Value, setting),
        });
        // This is needed even if the code declares no schedules, because the last declaration may just have been removed.
        ScheduleKeeper.AddTo(services);
        return new SwimBuilder(services);
    }

    /// <summary>Adds endpoints for the dashboard and the HTTP API.</summary>
    /// <param name="endpoints">The application's route builder.</param>
    /// <param name="prefix">The path under which to serve the dashboard and the API.</param>
    /// <returns>A builder that you can use to configure authorization for the endpoints.</returns>
    /// <exception cref="InvalidOperationException">The application hasn't registered a node, a worker or a client.</exception>
    /// <remarks>
    /// Call <c>RequireAuthorization</c> or <c>AllowAnonymous</c> on the result, or configure a fallback authorization policy. Otherwise,
    /// the application doesn't start. In a worker or client, the endpoints call the cluster with the application's token. See
    /// docs/operations/dashboard.md.
    /// </remarks>
    /// <example>
    /// <code>
    /// app.MapSwim().RequireAuthorization("Operators");
    /// </code>
    /// </example>
    [SuppressMessage("ApiDesign", "RS0027", Justification = "The longer overload has no optional parameter, so no call is ambiguous.")]
    public static IEndpointConventionBuilder MapSwim(this IEndpointRouteBuilder endpoints, string prefix = "/swim") =>
        Map(endpoints, prefix, null);

    /// <summary>Adds endpoints for the dashboard and the HTTP API, with an additional authorization policy for changes.</summary>
    /// <param name="endpoints">The application's route builder.</param>
    /// <param name="prefix">The path under which to serve the dashboard and the API.</param>
    /// <param name="changePolicy">The name of the policy that users must also satisfy to change anything.</param>
    /// <returns>A builder on which you must configure read access, unless the application has a fallback authorization policy.</returns>
    /// <exception cref="ArgumentException"><paramref name="changePolicy"/> is empty or white space.</exception>
    /// <exception cref="InvalidOperationException">
    /// The application hasn't registered a node, a worker or a client, or has no authorization services.
    /// </exception>
    /// <remarks>
    /// Users who have only read access see no action buttons, and their requests for changes are rejected with status 403.
    /// </remarks>
    /// <example>
    /// <code>
    /// app.MapSwim("/swim", changePolicy: "Operators").RequireAuthorization("Staff");
    /// </code>
    /// </example>
    public static IEndpointConventionBuilder MapSwim(this IEndpointRouteBuilder endpoints, string prefix, string changePolicy)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(changePolicy);
        if (endpoints.ServiceProvider.GetService<IServiceProviderIsService>()?.IsService(typeof(IPolicyEvaluator)) == false)
            throw new InvalidOperationException("MapSwim with a policy for changes needs AddAuthorization.");
        return Map(endpoints, prefix, new ChangePolicy(changePolicy));
    }

    private static RouteGroupBuilder Map(IEndpointRouteBuilder endpoints, string prefix, ChangePolicy? policy)
    {
        var api = CreateApi(endpoints.ServiceProvider);
        var (group, routes) = (endpoints.MapGroup(prefix), ApiMethods.RoutesOf(api.TargetOf));
        var transfers = new HostedTransferLimiter(endpoints.ServiceProvider);
        foreach (var route in routes) MapRoute(route, isChange: route.Rule.Role > Role.Read);
        var site = new WebSite(async context => await VisitorOfAsync(context, api, policy).ConfigureAwait(false));
        // The order gives precedence to an application's own route for the same path.
        foreach (var route in site.Routes) MapRoute(route, isChange: route.Methods.Contains(HttpMethods.Post)).WithOrder(1);
        group.MapGet(OpenApiPath, WithErrorHandlingAndAbort(
            context => ProtoJson.WriteAsync(
                context, ProtoJson.ContentType, OpenApi.Write(routes, HttpRoute.BaseOf(context.Request, OpenApiPath)))));
        // The check isn't registered in a worker or client.
        var check = endpoints.ServiceProvider.GetService<AccessCheck>() ?? new AccessCheck();
        check.IsNeeded = true;
        return group.WithMetadata(check);

        IEndpointConventionBuilder MapRoute(HttpRoute route, bool isChange)
        {
            var serve = isChange && policy is not null ? policy.Guard(route.ServeAsync) : route.ServeAsync;
            var handle = WithErrorHandlingAndAbort(transfers.Wrap(route.Rule, serve));
            return group.MapMethods(route.Pattern, route.Methods, context => api.ServeAsync(context, route.Rule, handle));
        }
    }

    private static IMappedApi CreateApi(IServiceProvider services)
    {
        if (services.GetService<IApplicationNode>() is { } node) return new LocalMappedApi(node);
        var checks = services.GetService<StartedChecks>()
            ?? throw new InvalidOperationException("MapSwim needs AddSwimNode, AddSwimWorker or AddSwimClient.");
        checks.Add(() => AccessCheck.Verify(services));
        return new RemoteMappedApi(services);
    }

    private static async Task<Visitor> VisitorOfAsync(HttpContext context, IMappedApi api, ChangePolicy? policy)
    {
        var isReadOnly = policy is not null && !await policy.AllowsAsync(context).ConfigureAwait(false);
        return await api.VisitorOfAsync(context).ConfigureAwait(false) with { IsReadOnly = isReadOnly };
    }

    // Converts errors to HTTP responses, and aborts GET requests when the application stops. An open watch would otherwise delay the
    // shutdown. Its client reconnects to another instance.
    private static RequestDelegate WithErrorHandlingAndAbort(RequestDelegate handle) => async context =>
    {
        var stopping = context.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        using var abortOnStop = HttpMethods.IsGet(context.Request.Method) ? stopping.Register(context.Abort) : default;
        await HttpFailures.InvokeAsync(context, handle).ConfigureAwait(false);
    };
}
