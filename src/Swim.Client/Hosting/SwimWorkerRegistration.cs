using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Swim.Client.Handlers;
using Swim.Client.Hosting;
using Swim.Client.Hosting.Settings;
using Swim.Client.Jobs;
using Swim.Client.Security;

namespace Swim.Client;

/// <summary>
/// Provides an extension method that makes an application a worker, which runs handlers for a cluster but stores no data.
/// </summary>
public static class SwimWorkerRegistration
{
    /// <summary>The name of the connection string and of the health check.</summary>
    internal const string Name = "swim";

    /// <summary>Registers a worker that connects to a cluster and runs this application's handlers.</summary>
    /// <remarks>
    /// This method also registers <see cref="SwimClient"/>, <see cref="ISwimJobs"/> and the <c>swim</c> health check. If a node
    /// started this process as part of an elastic pool, the worker always connects to that node. See docs/operations/workers.md.
    /// </remarks>
    /// <param name="services">The application's service collection.</param>
    /// <param name="servers">
    /// The node addresses, each as <c>HOST</c> or <c>HOST:PORT</c>. If you pass none, the worker uses the connection string named
    /// <c>swim</c> if it exists, or <see cref="SwimClientOptions.Servers"/>.
    /// </param>
    /// <returns>A builder with which you register handlers.</returns>
    /// <exception cref="InvalidOperationException">The application has already called <c>AddSwimNode</c>.</exception>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimWorker("node1:7400", "node2:7400").AddTasks&lt;Mailer&gt;();
    /// </code>
    /// </example>
    public static SwimBuilder AddSwimWorker(this IServiceCollection services, params string[] servers)
    {
        ArgumentNullException.ThrowIfNull(services);
        var isFirstCall = TryAddLink<GrpcLink>(services);
        if (isFirstCall)
        {
            SwimHealthCheck.Add<WorkerHealth>(services.AddSingleton<WorkerHealth>(), Name);
            services.AddSwimClient().AddOptions<SwimClientOptions>().Configure<IServiceProvider>(UseConnectionString)
                .PostConfigure(UseNodeOfPool);
            services.AddHostedService<NodeSettingWarnings>();
        }

        if (servers.Length > 0) services.AddSwimClient(options => options.Servers = Parse(string.Join(',', servers), "AddSwimWorker"));
        var builder = new SwimBuilder(services);
        // These come after the builder's services, so that the handlers have been validated before they start.
        // Applications rely on a plain worker having a single health check, so only `AddSchedule` adds the one for schedules.
        if (isFirstCall) PeriodicServiceHost.Add<ScheduleKeeper>(services.AddHostedService<GrantWarnings>());
        return builder;
    }

    /// <summary>Registers the link by which the handlers reach a node. Returns false if the same link is already registered.</summary>
    internal static bool TryAddLink<T>(IServiceCollection services)
        where T : class, INodeLink
    {
        var registered = services.FirstOrDefault(static service => service.ServiceType == typeof(INodeLink));
        if (registered is null) services.AddSingleton<INodeLink, T>();
        else if (registered.ImplementationType != typeof(T))
            throw new InvalidOperationException("Call AddSwimNode or AddSwimWorker, not both: a node runs its handlers itself.");
        return registered is null;
    }

    private static void UseConnectionString(SwimClientOptions options, IServiceProvider services)
    {
        var text = services.GetService<IConfiguration>()?.GetConnectionString(Name);
        if (!string.IsNullOrWhiteSpace(text)) options.Servers = Parse(text, $"The connection string '{Name}'");
    }

    private static void UseNodeOfPool(SwimClientOptions options)
    {
        if (PoolVariables.Read(PoolVariables.Node) is { } node) options.Servers = Parse(node, PoolVariables.Node);
    }

    private static IReadOnlyList<ServerAddress> Parse(string text, string source) =>
        ServerAddress.TryParseList(text, out var addresses, out var invalid)
        ? addresses
        : throw new OptionsValidationException(Name, typeof(SwimClientOptions),
        [
            QuotedText.IsQuoted(invalid)
                ? $"{source} {QuotedText.Error}"
                : $"{source} has '{invalid}', which is not an address: write HOST or HOST:PORT.",
        ]);
}
