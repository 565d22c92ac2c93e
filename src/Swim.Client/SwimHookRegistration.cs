using System.Linq.Expressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Swim.Client.Chores;
using Swim.Client.Enqueueing;
using Swim.Client.Handlers;
using Swim.Client.Jobs;

namespace Swim.Client;

/// <summary>
/// Provides methods that add headers and a failure handler to all that a program enqueues. Those for <see cref="IServiceCollection"/> serve
/// a program that is only a client. Manual: docs/guide/dotnet.md.
/// </summary>
public static class SwimHookRegistration
{
    /// <summary>
    /// Adds a callback that runs for each job, flow and run-time schedule, at the call that enqueues it. It receives the services of
    /// the caller's scope, and may change the headers. If it throws, so does the call, and nothing is stored.
    /// </summary>
    public static IServiceCollection OnEnqueue(this IServiceCollection services, Action<EnqueuedJob, IServiceProvider> callback)
    {
        ArgumentNullException.ThrowIfNull(callback);
        RequestScope.AddTo(services);
        return AddHooks(services).AddSingleton(new EnqueueCallback(callback, services));
    }

    /// <inheritdoc cref="OnEnqueue(IServiceCollection, Action{EnqueuedJob, IServiceProvider})"/>
    public static SwimBuilder OnEnqueue(this SwimBuilder swim, Action<EnqueuedJob, IServiceProvider> callback) =>
        With(swim, services => services.OnEnqueue(callback));

    /// <summary>
    /// Makes handlers run under the culture and UI culture of the call that enqueued their work. Call it both in the programs that
    /// enqueue and in those that have the handlers.
    /// </summary>
    public static IServiceCollection PropagateCulture(this IServiceCollection services)
    {
        var cultures = new CultureHeaders();
        return services.OnEnqueue((job, _) => cultures.Write(job)).AddSingleton(new Middleware(cultures.RestoreAsync));
    }

    /// <inheritdoc cref="PropagateCulture(IServiceCollection)"/>
    public static SwimBuilder PropagateCulture(this SwimBuilder swim) => With(swim, static services => services.PropagateCulture());

    /// <summary>
    /// Gives handlers up to 1 KiB of the <see cref="System.Diagnostics.Activity.Baggage"/> of the call that enqueued their work. Call it
    /// both in the programs that enqueue and in those that have the handlers.
    /// </summary>
    public static IServiceCollection PropagateBaggage(this IServiceCollection services) =>
        services.OnEnqueue(static (job, _) => BaggageHeader.Write(job)).AddSingleton(new Middleware(BaggageHeader.RestoreAsync));

    /// <inheritdoc cref="PropagateBaggage(IServiceCollection)"/>
    public static SwimBuilder PropagateBaggage(this SwimBuilder swim) => With(swim, static services => services.PropagateBaggage());

    /// <summary>
    /// Names the handler that runs as a job whenever a job, flow or scheduled run of this program has failed for good, as in
    /// <c>(alerts, failure) => alerts.Send(failure)</c>. This method does not add the handler, so another program may serve it.
    /// </summary>
    /// <exception cref="ArgumentException">The lambda is not one call of a handler that takes only the failure.</exception>
    /// <exception cref="InvalidOperationException">The program has another failure handler already.</exception>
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

    /// <summary>
    /// Names the handler that runs as a job whenever a job, flow or scheduled run of this program has failed for good, as in
    /// <c>(alerts, failure) => alerts.Send(failure)</c>. It also adds the handlers of the class, unless that is abstract or an interface.
    /// </summary>
    /// <exception cref="ArgumentException">The lambda is not one call of a handler that takes only the failure.</exception>
    /// <exception cref="InvalidOperationException">The program has another failure handler already.</exception>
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
        ChoreService.Add<FailureReportMonitor>(swim.Services, "swim-failure-reports");
        return typeof(TTasks).IsAbstract ? swim : swim.AddTasks<TTasks>();
    }

    private static IServiceCollection AddFailureHandler(IServiceCollection services, LambdaExpression call)
    {
        ArgumentNullException.ThrowIfNull(services);
        var handler = FailureHandler.Read(call);
        var known = services.FirstOrDefault(static service => service.ServiceType == typeof(FailureHandler))?.ImplementationInstance;
        if (known is FailureHandler other && other != handler)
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
