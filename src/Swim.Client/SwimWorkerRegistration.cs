using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Swim.Client.Handlers;

namespace Swim.Client;

/// <summary>Makes a program a worker: it runs tasks, and stores nothing.</summary>
public static class SwimWorkerRegistration
{
    /// <summary>The name of the connection string and of the health check.</summary>
    internal const string Name = "swim";

    /// <summary>
    /// Runs the handlers that are added to the result, for the cluster of <paramref name="servers"/>. Without any, they come from the
    /// connection string <c>swim</c>, or else from <see cref="SwimClientOptions"/>. Also adds a <see cref="SwimClient"/> and the health
    /// check <c>swim</c>. A process of an elastic pool always uses the node that started it.
    /// </summary>
    /// <exception cref="InvalidOperationException">The program is a node already.</exception>
    public static SwimBuilder AddSwimWorker(this IServiceCollection services, params string[] servers)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (TryAddLink<GrpcLink>(services))
        {
            services.AddHealthChecks().AddCheck<WorkerState>(Name);
            services.AddSwimClient().AddOptions<SwimClientOptions>().Configure<IServiceProvider>(UseConnectionString)
                .PostConfigure(UseNodeOfPool);
        }

        if (servers.Length > 0) services.AddSwimClient(options => options.Servers = Parse(string.Join(',', servers), "AddSwimWorker"));
        return new SwimBuilder(services);
    }

    /// <summary>Says how the handlers reach a node; false where that was said before.</summary>
    internal static bool TryAddLink<T>(IServiceCollection services)
        where T : class, INodeLink
    {
        var known = services.FirstOrDefault(static service => service.ServiceType == typeof(INodeLink));
        if (known is null) services.AddSingleton<INodeLink, T>();
        else if (known.ImplementationType != typeof(T))
            throw new InvalidOperationException("Call AddSwimNode or AddSwimWorker, not both: a node runs its handlers itself.");
        return known is null;
    }

    private static void UseConnectionString(SwimClientOptions options, IServiceProvider services)
    {
        var text = services.GetService<IConfiguration>()?.GetConnectionString(Name);
        if (!string.IsNullOrWhiteSpace(text)) options.Servers = Parse(text.Trim().Trim('"', '\''), $"The connection string '{Name}'");
    }

    private static void UseNodeOfPool(SwimClientOptions options)
    {
        if (PoolVariables.Read(PoolVariables.Node) is { } node) options.Servers = Parse(node, PoolVariables.Node);
    }

    private static IReadOnlyList<ServerAddress> Parse(string text, string source) =>
        ServerAddress.TryParseList(text, out var all, out var faulty)
        ? all
        : throw new OptionsValidationException(
            Name, typeof(SwimClientOptions), [$"{source} has '{faulty}', which is not an address: write HOST or HOST:PORT."]);
}
