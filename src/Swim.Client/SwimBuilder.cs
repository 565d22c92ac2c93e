using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Client.Handlers;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Jobs;
using Swim.Client.Workflows;
using Swim.Client.Workflows.Serving;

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
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IPostConfigureOptions<SwimWorkerOptions>, PoolConfiguration>());
        services.TryAddSingleton<AttemptLogs>();
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<ILoggerProvider, AttemptLogs>(static all => all.GetRequiredService<AttemptLogs>()));
        services.TryAddSingleton<HandlerTable>();
        services.TryAddSingleton<AttemptTelemetry>();
        services.TryAddSingleton<WorkflowRunner>();
        services.TryAddSingleton<AttemptRunner>();
        services.TryAddSingleton<WorkerState>();
        services.TryAddSingleton<DeclaredSchedules>();
        SwimHookRegistration.AddHooks(services);
        services.AddHostedService<WorkerService>();
    }

    /// <summary>The application's services.</summary>
    public IServiceCollection Services { get; }

    /// <summary>
    /// Adds each method of <typeparamref name="T"/> that has a <see cref="SwimTaskAttribute"/>. The class is made for each attempt, in a
    /// scope of its own, and once at the start to check its constructor.
    /// </summary>
    public SwimBuilder AddTasks<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>()
        where T : class => Add(new HandlerClass(typeof(T)));

    /// <summary>
    /// Adds the handlers of <typeparamref name="T"/> under names of their own, for classes that share a handler through a base class, an
    /// interface or a generic type. With the suffix <c>drafts</c>, the task <c>purge:run</c> becomes <c>purge:run-drafts</c>.
    /// </summary>
    public SwimBuilder AddTasks<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>(string suffix)
        where T : class
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(suffix);
        return Add(new HandlerClass(typeof(T), suffix));
    }

    /// <summary>
    /// Adds each method of <typeparamref name="T"/> that has a <see cref="SwimWorkflowAttribute"/>. Each run gets a new object, whose
    /// constructor takes only a <see cref="WorkflowContext"/>. The methods run in the pool <c>workflows</c>, which has its own slots.
    /// </summary>
    public SwimBuilder AddWorkflows<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>()
        where T : class
    {
        Services.AddSingleton(new HandlerClass(typeof(T)) { IsOfWorkflows = true });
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
    /// Adds middleware that runs around every attempt, in the attempt's scope and before the handler's class is created. The first one
    /// added is the outermost. It must call its second argument once and await the result, or throw to fail the attempt.
    /// </summary>
    public SwimBuilder Use(Func<TaskContext, Func<Task>, Task> middleware)
    {
        ArgumentNullException.ThrowIfNull(middleware);
        Services.AddSingleton(new Middleware(middleware) { IsOfApplication = true });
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

    private SwimBuilder Add(HandlerClass handlers)
    {
        if (!handlers.Type.IsAbstract) Services.TryAddScoped(handlers.Type);
        Services.AddSingleton(handlers);
        return this;
    }
}
