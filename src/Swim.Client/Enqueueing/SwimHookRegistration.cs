using System.Linq.Expressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Swim.Client.Enqueueing;
using Swim.Client.Handlers;
using Swim.Client.Hosting;
using Swim.Client.Jobs;

namespace Swim.Client;

/// <summary>Provides extension methods that add headers and a failure handler to the work that an application enqueues.</summary>
/// <remarks>
/// Use the <see cref="IServiceCollection"/> overloads in an application that only enqueues. See docs/guide/middleware.md and
/// docs/guide/retries.md.
/// </remarks>
public static class SwimHookRegistration
{
    /// <summary>
    /// Adds a callback that can set headers whenever the application enqueues a job, starts a flow or calls <c>SetScheduleAsync</c>.
    /// </summary>
    /// <remarks>
    /// If the callback throws, the exception reaches the caller and nothing is stored. The callback doesn't run for <c>AddSchedule</c>, or
    /// for YAML and JSON workflows. Register the scoped services that the callback reads before you call this method.
    /// </remarks>
    /// <param name="services">The application's service collection.</param>
    /// <param name="callback">A delegate that receives the work to be stored and the services of the caller's scope.</param>
    /// <returns>The same service collection, so that you can chain calls.</returns>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimClient().OnEnqueue((job, _) => job.Headers["origin"] = Environment.MachineName);
    /// </code>
    /// </example>
    public static IServiceCollection OnEnqueue(this IServiceCollection services, Action<EnqueuedJob, IServiceProvider> callback)
    {
        ArgumentNullException.ThrowIfNull(callback);
        RequestScope.AddTo(services);
        CallbackServices.Track(services, callback);
        services.TryAddScoped(static scope => scope.GetRequiredService<EnqueueHooks>().OnScopeUsed(scope));
        return AddHooks(services).AddSingleton(new EnqueueCallback(callback, services));
    }

    /// <summary>
    /// Adds a callback that can set headers whenever the application enqueues a job, starts a flow or calls <c>SetScheduleAsync</c>.
    /// </summary>
    /// <remarks>
    /// If the callback throws, the exception reaches the caller and nothing is stored. The callback doesn't run for <c>AddSchedule</c>, or
    /// for YAML and JSON workflows.
    /// </remarks>
    /// <param name="swim">The builder of the node or worker.</param>
    /// <param name="callback">A delegate that receives the work to be stored and the services of the caller's scope.</param>
    /// <returns>The same builder, so that you can chain calls.</returns>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimNode().OnEnqueue((job, _) => job.Headers["origin"] = Environment.MachineName);
    /// </code>
    /// </example>
    public static SwimBuilder OnEnqueue(this SwimBuilder swim, Action<EnqueuedJob, IServiceProvider> callback) =>
        With(swim, services => services.OnEnqueue(callback));

    /// <summary>Runs handlers with the culture and UI culture of the code that enqueued the work.</summary>
    /// <remarks>Call this method both in the applications that enqueue and in the applications that run the handlers.</remarks>
    /// <param name="services">The application's service collection.</param>
    /// <returns>The same service collection, so that you can chain calls.</returns>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimClient().PropagateCulture();
    /// </code>
    /// </example>
    public static IServiceCollection PropagateCulture(this IServiceCollection services)
    {
        var cultures = new CultureHeaders();
        return services.OnEnqueue((job, _) => cultures.Write(job)).AddSingleton(new Middleware(cultures.RestoreAsync));
    }

    /// <summary>Runs handlers with the culture and UI culture of the code that enqueued the work.</summary>
    /// <remarks>Call this method both in the applications that enqueue and in the applications that run the handlers.</remarks>
    /// <param name="swim">The builder of the node or worker.</param>
    /// <returns>The same builder, so that you can chain calls.</returns>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimNode().PropagateCulture();
    /// </code>
    /// </example>
    public static SwimBuilder PropagateCulture(this SwimBuilder swim) => With(swim, static services => services.PropagateCulture());

    /// <summary>
    /// Passes up to 1 KiB of <see cref="System.Diagnostics.Activity.Baggage"/> from the code that enqueues work to its handlers.
    /// </summary>
    /// <remarks>Call this method both in the applications that enqueue and in the applications that run the handlers.</remarks>
    /// <param name="services">The application's service collection.</param>
    /// <returns>The same service collection, so that you can chain calls.</returns>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimClient().PropagateBaggage();
    /// </code>
    /// </example>
    public static IServiceCollection PropagateBaggage(this IServiceCollection services) =>
        services.OnEnqueue(static (job, _) => BaggageHeader.Write(job)).AddSingleton(new Middleware(BaggageHeader.RestoreAsync));

    /// <summary>
    /// Passes up to 1 KiB of <see cref="System.Diagnostics.Activity.Baggage"/> from the code that enqueues work to its handlers.
    /// </summary>
    /// <remarks>Call this method both in the applications that enqueue and in the applications that run the handlers.</remarks>
    /// <param name="swim">The builder of the node or worker.</param>
    /// <returns>The same builder, so that you can chain calls.</returns>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimNode().PropagateBaggage();
    /// </code>
    /// </example>
    public static SwimBuilder PropagateBaggage(this SwimBuilder swim) => With(swim, static services => services.PropagateBaggage());

    /// <summary>Sets the handler to call when one of this application's jobs, flows or recurring job runs fails permanently.</summary>
    /// <remarks>
    /// The failure handler runs as a job, so it can run more than once. This overload doesn't register the handler's class, which lets
    /// another application run it.
    /// </remarks>
    /// <typeparam name="TTasks">The class or interface that declares the handler.</typeparam>
    /// <param name="services">The application's service collection.</param>
    /// <param name="call">A lambda that passes the <see cref="JobFailure"/> to the handler.</param>
    /// <returns>The same service collection, so that you can chain calls.</returns>
    /// <exception cref="ArgumentException">The lambda isn't a single call to a handler whose only input is the failure.</exception>
    /// <exception cref="InvalidOperationException">The application already has a different failure handler.</exception>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimClient().OnFailedForGood&lt;Alerts&gt;((alerts, failure) => alerts.SendAsync(failure));
    /// </code>
    /// </example>
    public static IServiceCollection OnFailedForGood<TTasks>(
        this IServiceCollection services, Expression<Action<TTasks, JobFailure>> call)
        where TTasks : class => AddFailureHandler(services, call);

    /// <inheritdoc cref="OnFailedForGood{TTasks}(IServiceCollection, Expression{Action{TTasks, JobFailure}})"/>
    public static IServiceCollection OnFailedForGood<TTasks>(
        this IServiceCollection services, Expression<Func<TTasks, JobFailure, Task>> call)
        where TTasks : class => AddFailureHandler(services, call);

    /// <inheritdoc cref="OnFailedForGood{TTasks}(IServiceCollection, Expression{Action{TTasks, JobFailure}})"/>
    public static IServiceCollection OnFailedForGood<TTasks>(
        this IServiceCollection services, Expression<Func<TTasks, JobFailure, ValueTask>> call)
        where TTasks : class => AddFailureHandler(services, call);

    /// <summary>Sets the handler to call when one of this application's jobs, flows or recurring job runs fails permanently.</summary>
    /// <remarks>
    /// The failure handler runs as a job, so it can run more than once. This overload also adds the <c>swim-failure-reports</c> health
    /// check, and registers the handlers of <typeparamref name="TTasks"/> unless that type is abstract or an interface.
    /// </remarks>
    /// <typeparam name="TTasks">The class or interface that declares the handler.</typeparam>
    /// <param name="swim">The builder of the node or worker.</param>
    /// <param name="call">A lambda that passes the <see cref="JobFailure"/> to the handler.</param>
    /// <returns>The same builder, so that you can chain calls.</returns>
    /// <exception cref="ArgumentException">The lambda isn't a single call to a handler whose only input is the failure.</exception>
    /// <exception cref="InvalidOperationException">The application already has a different failure handler.</exception>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimNode().OnFailedForGood&lt;Alerts&gt;((alerts, failure) => alerts.SendAsync(failure));
    /// </code>
    /// </example>
    public static SwimBuilder OnFailedForGood<TTasks>(
        this SwimBuilder swim, Expression<Action<TTasks, JobFailure>> call)
        where TTasks : class => AddFailureHandler<TTasks>(swim, call);

    /// <inheritdoc cref="OnFailedForGood{TTasks}(SwimBuilder, Expression{Action{TTasks, JobFailure}})"/>
    public static SwimBuilder OnFailedForGood<TTasks>(
        this SwimBuilder swim, Expression<Func<TTasks, JobFailure, Task>> call)
        where TTasks : class => AddFailureHandler<TTasks>(swim, call);

    /// <inheritdoc cref="OnFailedForGood{TTasks}(SwimBuilder, Expression{Action{TTasks, JobFailure}})"/>
    public static SwimBuilder OnFailedForGood<TTasks>(
        this SwimBuilder swim, Expression<Func<TTasks, JobFailure, ValueTask>> call)
        where TTasks : class => AddFailureHandler<TTasks>(swim, call);

    internal static IServiceCollection AddHooks(IServiceCollection services)
    {
        services.TryAddSingleton(static root => new EnqueueHooks(root));
        return services;
    }

    private static SwimBuilder AddFailureHandler<TTasks>(SwimBuilder swim, LambdaExpression call)
        where TTasks : class
    {
        With(swim, services => AddFailureHandler(services, call));
        PeriodicServiceHost.Add<FailureReportMonitor>(swim.Services, "swim-failure-reports");
        return typeof(TTasks).IsAbstract ? swim : swim.AddTasks<TTasks>();
    }

    private static IServiceCollection AddFailureHandler(IServiceCollection services, LambdaExpression call)
    {
        ArgumentNullException.ThrowIfNull(services);
        var handler = FailureHandler.Read(call);
        var registered = services.FirstOrDefault(static service => service.ServiceType == typeof(FailureHandler))?.ImplementationInstance;
        if (registered is FailureHandler other && other != handler)
        {
            throw new InvalidOperationException(
                $"A program has one failure handler, and {other.Target} is that already. Let it do the work of {handler.Target} too.");
        }

        return AddHooks(services).AddSingleton(handler);
    }

    private static SwimBuilder With(SwimBuilder swim, Action<IServiceCollection> add)
    {
        ArgumentNullException.ThrowIfNull(swim);
        add(swim.Services);
        return swim;
    }
}
