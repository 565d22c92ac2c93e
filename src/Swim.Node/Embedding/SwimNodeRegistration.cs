using System.Diagnostics.CodeAnalysis;
using System.Security.Claims;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Client.Hosting.Settings;
using Swim.Client.Jobs;
using Swim.Node.Embedding;

namespace Swim.Node;

/// <summary>Provides extension methods that host a Swim node and its dashboard in your application.</summary>
public static class SwimNodeRegistration
{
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
    /// <para>
    /// Call <c>RequireAuthorization</c> on the result with a policy that selects your operators, or call <c>AllowAnonymous</c>. The
    /// application doesn't start without such a choice, or with a policy that only requires a login.
    /// </para>
    /// <para>
    /// Users who satisfy the policy can do everything except enqueue jobs, submit workflows and save schedules. In a worker or client, the
    /// application's token must allow an action too. See docs/operations/dashboard.md.
    /// </para>
    /// </remarks>
    /// <example>
    /// <code>
    /// app.MapSwim().RequireAuthorization("Operators");
    /// </code>
    /// </example>
    [SuppressMessage("ApiDesign", "RS0027", Justification = "The longer overload has no optional parameter, so no call is ambiguous.")]
    public static IEndpointConventionBuilder MapSwim(this IEndpointRouteBuilder endpoints, string prefix = "/swim") =>
        MappedEndpoints.Map(endpoints, prefix, new UserRights());

    /// <summary>Adds endpoints for the dashboard and the HTTP API, with rights that depend on the user.</summary>
    /// <param name="endpoints">The application's route builder.</param>
    /// <param name="prefix">The path under which to serve the dashboard and the API.</param>
    /// <param name="rights">
    /// A callback that returns a user's rights in the syntax of a token's grants, such as <c>read retry mail:*</c>, or
    /// <see langword="null"/> to deny access. It is called for each request.
    /// </param>
    /// <returns>A builder on which you must call <c>RequireAuthorization</c> or <c>AllowAnonymous</c>.</returns>
    /// <exception cref="InvalidOperationException">The application hasn't registered a node, a worker or a client.</exception>
    /// <remarks>
    /// If the callback throws, or returns invalid rights or more than 512 bytes, the request is rejected with status 403 and the cause is
    /// logged. In a worker or client, users can do only what both their rights and the application's token allow.
    /// </remarks>
    /// <example>
    /// <code>
    /// app.MapSwim("/swim", user => user.IsInRole("support") ? "read retry mail:*" : null).RequireAuthorization();
    /// </code>
    /// </example>
    public static IEndpointConventionBuilder MapSwim(
        this IEndpointRouteBuilder endpoints, string prefix, Func<ClaimsPrincipal, string?> rights)
    {
        ArgumentNullException.ThrowIfNull(rights);
        return MappedEndpoints.Map(endpoints, prefix, new UserRights { Callback = rights });
    }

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
    /// Users who have only read access see no action buttons, and their requests for changes are rejected with status 403. Nobody can
    /// enqueue jobs, submit workflows or save schedules. The application doesn't start if either policy only requires a login.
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
        return MappedEndpoints.Map(endpoints, prefix, new UserRights { ChangePolicy = changePolicy });
    }
}
