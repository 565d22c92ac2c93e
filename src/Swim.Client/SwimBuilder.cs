using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Client.Handlers;
using Swim.Client.Jobs;

namespace Swim.Client;

/// <summary>
/// Adds handlers to a node or a worker. All that is wrong with them is reported together, and stops the application's start.
/// </summary>
public sealed class SwimBuilder
{
    internal SwimBuilder(IServiceCollection services)
    {
        Services = services;
        services.AddOptions<SwimWorkerOptions>();
        services.TryAddSingleton<AttemptLogs>();
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<ILoggerProvider, AttemptLogs>(static all => all.GetRequiredService<AttemptLogs>()));
        services.TryAddSingleton<HandlerTable>();
        services.TryAddSingleton<AttemptTelemetry>();
        services.TryAddSingleton<AttemptRunner>();
        services.TryAddSingleton<WorkerState>();
        services.TryAddSingleton<DeclaredSchedules>();
        services.AddHostedService<WorkerService>();
    }

    /// <summary>The application's services.</summary>
    public IServiceCollection Services { get; }

    /// <summary>
    /// Adds each method of <typeparamref name="T"/> that has a <see cref="SwimTaskAttribute"/>. The class is made for each attempt, in a
    /// scope of its own, and once at the start to check its constructor.
    /// </summary>
    public SwimBuilder AddTasks<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>()
        where T : class
    {
        if (!typeof(T).IsAbstract) Services.TryAddScoped<T>();
        Services.AddSingleton(new HandlerClass(typeof(T)));
        return this;
    }

    /// <summary>Adds a lambda as a handler. The other parameters are those of <see cref="SwimTaskAttribute"/>.</summary>
    public SwimBuilder AddTask(string name, Delegate handler, int attempts = 1, string? timeout = null, string? heartbeatTimeout = null)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(handler);
        var task = new SwimTaskAttribute(name) { Attempts = attempts, Timeout = timeout, HeartbeatTimeout = heartbeatTimeout };
        Services.AddSingleton(Handler.Of(task, handler));
        return this;
    }

    /// <summary>
    /// Uses a source-generated context for the types that it has, with the settings of <see cref="SwimWorkerOptions.Json"/>.
    /// </summary>
    public SwimBuilder AddJsonContext(JsonSerializerContext context) =>
        Configure(options => options.Json.TypeInfoResolverChain.Add(context));

    /// <summary>Sets <see cref="SwimClientOptions.Json"/> of the application's client to the options of its handlers.</summary>
    public SwimBuilder ShareJsonWithClient()
    {
        Services.AddOptions<SwimClientOptions>()
            .Configure<IOptions<SwimWorkerOptions>>(static (client, handlers) => client.Json = handlers.Value.Json);
        return this;
    }

    /// <summary>Sets slots, capabilities and the like.</summary>
    public SwimBuilder Configure(Action<SwimWorkerOptions> configure)
    {
        Services.Configure(configure);
        return this;
    }
}
