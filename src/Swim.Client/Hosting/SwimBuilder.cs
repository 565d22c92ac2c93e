using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Client.Handlers;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Hosting.Settings;
using Swim.Client.Jobs;
using Swim.Client.Workflows;
using Swim.Client.Workflows.Serving;

namespace Swim.Client;

/// <summary>Registers the handlers, workflow methods and middleware of a node or worker.</summary>
/// <remarks>
/// <c>AddSwimNode</c> and <c>AddSwimWorker</c> return this builder. If any handler is invalid, the application fails at startup with a list
/// of all errors. See docs/guide/handlers.md.
/// </remarks>
/// <example>
/// <code>
/// builder.Services.AddSwimNode()
///     .AddTasks&lt;Mailer&gt;()
///     .Configure(options => options.Slots = 32);
/// </code>
/// </example>
public sealed class SwimBuilder
{
    internal SwimBuilder(IServiceCollection services)
    {
        Services = services;
        services.AddOptions<SwimWorkerOptions>();
        // The binder comes first, even if the application has already configured the options.
        if (!services.Any(static service => service.ImplementationType == typeof(WorkerOptionsBinder)))
            services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<SwimWorkerOptions>, WorkerOptionsBinder>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IPostConfigureOptions<SwimWorkerOptions>, WorkerOptionsBinder>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<SwimWorkerOptions>, MisplacedSettings>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IPostConfigureOptions<SwimWorkerOptions>, PlatformShutdown>());
        services.TryAddSingleton<AttemptLogProvider>();
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<ILoggerProvider, AttemptLogProvider>(static all => all.GetRequiredService<AttemptLogProvider>()));
        services.TryAddSingleton<HandlerTable>();
        services.TryAddSingleton<AttemptTelemetry>();
        services.TryAddSingleton<WorkflowRunner>();
        services.TryAddSingleton<AttemptRunner>();
        services.TryAddSingleton<WorkerState>();
        services.TryAddSingleton<DeclaredSchedules>();
        SwimHookRegistration.AddHooks(services);
        services.AddHostedService<DrainTimeoutWarning>().AddHostedService<WorkerService>();
    }

    /// <summary>Gets the application's service collection.</summary>
    public IServiceCollection Services { get; }

    /// <summary>Registers the methods of a class that have a <see cref="SwimTaskAttribute"/> as handlers.</summary>
    /// <remarks>
    /// The class is added as a scoped service unless it is abstract or already registered. It is resolved from a new scope for each
    /// attempt, and once at startup to check its constructor.
    /// </remarks>
    /// <typeparam name="T">The type that contains the handlers.</typeparam>
    /// <returns>The same builder, so that you can chain calls.</returns>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimNode().AddTasks&lt;Mailer&gt;();
    /// </code>
    /// </example>
    public SwimBuilder AddTasks<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>()
        where T : class => Add(new HandlerClass(typeof(T)));

    /// <summary>Registers the handlers of a class, and appends a suffix to their names.</summary>
    /// <remarks>
    /// Use this overload when several classes get the same handler from a base class, an interface or a generic type. See
    /// docs/guide/interfaces.md.
    /// </remarks>
    /// <typeparam name="T">The type that contains the handlers.</typeparam>
    /// <param name="suffix">The suffix. For example, <c>drafts</c> changes <c>purge:run</c> to <c>purge:run-drafts</c>.</param>
    /// <returns>The same builder, so that you can chain calls.</returns>
    /// <exception cref="ArgumentException"><paramref name="suffix"/> is <see langword="null"/>, empty or white space.</exception>
    public SwimBuilder AddTasks<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>(string suffix)
        where T : class
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(suffix);
        return Add(new HandlerClass(typeof(T), suffix));
    }

    /// <summary>Registers all handlers and workflow methods in an assembly.</summary>
    /// <remarks>
    /// This method finds public and non-public classes, including static classes. It skips abstract classes, open generic classes, and
    /// classes that you register individually. If a class's handlers are declared by an interface that is a registered service, they run
    /// through that service. See docs/guide/handlers.md.
    /// </remarks>
    /// <param name="assembly">The assembly to search.</param>
    /// <param name="filter">A function that returns whether to include a class, or <see langword="null"/> to include all classes.</param>
    /// <returns>The same builder, so that you can chain calls.</returns>
    /// <exception cref="ArgumentException">No included class has a handler or a workflow method.</exception>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimNode().AddTasksFromAssembly(typeof(Mailer).Assembly);
    /// </code>
    /// </example>
    [RequiresUnreferencedCode("Trimming can remove classes that only this search finds. Instead, call AddTasks and AddWorkflows.")]
    public SwimBuilder AddTasksFromAssembly(Assembly assembly, Func<Type, bool>? filter = null)
    {
        ArgumentNullException.ThrowIfNull(assembly);
        var scan = new AssemblyScan(assembly, filter ?? (static _ => true));
        if (scan.IsEmpty)
        {
            throw new ArgumentException(
                $"No class in {assembly.GetName().Name}{(filter is null ? "" : " that passes the filter")} has a [SwimTask] or "
                + "[SwimWorkflow] method. Pass the assembly that implements your handlers.", nameof(assembly));
        }

        scan.AddTo(Services);
        return this;
    }

    /// <summary>Registers the methods of a class that have a <see cref="SwimWorkflowAttribute"/> as workflow methods.</summary>
    /// <remarks>
    /// Each run gets a new instance of the class, whose constructor can take only a <see cref="WorkflowContext"/>. Workflow methods run in
    /// the <c>workflows</c> pool, which has its own slots. See docs/guide/workflow-methods.md.
    /// </remarks>
    /// <typeparam name="T">The class that contains the workflow methods.</typeparam>
    /// <returns>The same builder, so that you can chain calls.</returns>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimNode().AddTasks&lt;Mailer&gt;().AddWorkflows&lt;Onboarding&gt;();
    /// </code>
    /// </example>
    public SwimBuilder AddWorkflows<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>()
        where T : class
    {
        Services.AddSingleton(new HandlerClass(typeof(T)) { IsWorkflowClass = true });
        return this;
    }

    /// <summary>Registers a delegate as a handler that workflows can call by name.</summary>
    /// <param name="name">The handler name, in the form <c>pool:task</c>.</param>
    /// <param name="handler">
    /// The delegate to run. It can take the same parameters as a method with a <see cref="SwimTaskAttribute"/>.
    /// </param>
    /// <param name="attempts">The maximum number of attempts, from 1 to 1,000, unless the workflow overrides it.</param>
    /// <param name="timeout">
    /// The time limit for each attempt, from <c>1ms</c> to <c>7d</c>, unless the workflow overrides it. The default is 30 seconds.
    /// </param>
    /// <param name="heartbeatTimeout">
    /// The longest time allowed between heartbeats, or <see langword="null"/> for no limit. See
    /// <see cref="SwimTaskAttribute.HeartbeatTimeout"/>.
    /// </param>
    /// <returns>The same builder, so that you can chain calls.</returns>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimNode().AddTask("math:add", (int a, int b) => a + b);
    /// </code>
    /// </example>
    public SwimBuilder AddTask(string name, Delegate handler, int attempts = 1, string? timeout = null, string? heartbeatTimeout = null)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(handler);
        var task = new SwimTaskAttribute(name) { Attempts = attempts, Timeout = timeout, HeartbeatTimeout = heartbeatTimeout };
        Services.AddSingleton(Handler.Of(task, handler));
        return this;
    }

    /// <summary>Adds middleware that wraps every attempt of every handler in this application.</summary>
    /// <remarks>
    /// Middleware runs in the attempt's dependency injection scope, before the handler's class is created. The first middleware that you
    /// add is the outermost. See docs/guide/middleware.md.
    /// </remarks>
    /// <param name="middleware">
    /// A function that receives the attempt's context and a <c>next</c> delegate. It must either call and await <c>next</c> exactly once,
    /// or throw to fail the attempt.
    /// </param>
    /// <returns>The same builder, so that you can chain calls.</returns>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimNode().Use(async (task, next) =>
    /// {
    ///     task.Logger.LogInformation("Starting {Handler}", task.HandlerName);
    ///     await next();
    /// });
    /// </code>
    /// </example>
    public SwimBuilder Use(Func<TaskContext, Func<Task>, Task> middleware)
    {
        ArgumentNullException.ThrowIfNull(middleware);
        Services.AddSingleton(new Middleware(middleware) { IsFromApplication = true });
        return this;
    }

    /// <summary>Adds source-generated serialization metadata to <see cref="SwimWorkerOptions.Json"/>.</summary>
    /// <remarks>
    /// The context supplies the metadata for its types. The serializer settings still come from <see cref="SwimWorkerOptions.Json"/>.
    /// </remarks>
    /// <param name="context">The source-generated context.</param>
    /// <returns>The same builder, so that you can chain calls.</returns>
    public SwimBuilder AddJsonContext(JsonSerializerContext context) =>
        Configure(options => options.Json.TypeInfoResolverChain.Add(context));

    /// <summary>Makes the application's client use the same JSON options as its handlers.</summary>
    /// <remarks>
    /// This method sets <see cref="SwimClientOptions.Json"/> to <see cref="SwimWorkerOptions.Json"/>. See docs/reference/serialization.md.
    /// </remarks>
    /// <returns>The same builder, so that you can chain calls.</returns>
    public SwimBuilder ShareJsonWithClient()
    {
        Services.AddOptions<SwimClientOptions>()
            .Configure<IOptions<SwimWorkerOptions>>(static (client, handlers) => client.Json = handlers.Value.Json);
        return this;
    }

    /// <summary>Configures how this application runs handlers, including concurrency, serialization and graceful shutdown.</summary>
    /// <param name="configure">A delegate that sets the options.</param>
    /// <returns>The same builder, so that you can chain calls.</returns>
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
