using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using Grpc.Core;
using Swim.Client.Flows;
using Swim.Client.Syntax;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Jobs;

/// <summary>Provides methods that save and delete schedules while the application runs. Manual: docs/guide/schedules.md.</summary>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads differ in a required parameter, as those of AddSchedule do.")]
public static class RunTimeSchedules
{
    /// <summary>
    /// Creates or replaces a schedule that runs a job at each tick of <paramref name="cron"/>, and returns it. The arguments are evaluated
    /// now, except for <see cref="SwimJob.Tick"/>. A paused schedule stays paused.
    /// </summary>
    /// <exception cref="ArgumentException">The name, the lambda or an option is not valid.</exception>
    /// <exception cref="SwimException">The name is declared in code, a node refuses the schedule, or no server answered.</exception>
    public static Task<Schedule> SetScheduleAsync<TTasks>(
        this SwimClient client, string name, string cron, Expression<Action<TTasks>> call, ScheduleOptions? options = null,
        CancellationToken cancel = default) =>
        SetAsync(client, ScheduleCalls.OfJob(name, cron, call, options ?? new()), scope: null, cancel);

    /// <summary>Creates or replaces a schedule that runs an asynchronous job. A paused schedule stays paused.</summary>
    /// <exception cref="ArgumentException">The name, the lambda or an option is not valid.</exception>
    /// <exception cref="SwimException">The name is declared in code, a node refuses the schedule, or no server answered.</exception>
    public static Task<Schedule> SetScheduleAsync<TTasks>(
        this SwimClient client, string name, string cron, Expression<Func<TTasks, Task>> call, ScheduleOptions? options = null,
        CancellationToken cancel = default) =>
        SetAsync(client, ScheduleCalls.OfJob(name, cron, call, options ?? new()), scope: null, cancel);

    /// <summary>Creates or replaces a schedule that runs an asynchronous job. A paused schedule stays paused.</summary>
    /// <exception cref="ArgumentException">The name, the lambda or an option is not valid.</exception>
    /// <exception cref="SwimException">The name is declared in code, a node refuses the schedule, or no server answered.</exception>
    public static Task<Schedule> SetScheduleAsync<TTasks>(
        this SwimClient client, string name, string cron, Expression<Func<TTasks, ValueTask>> call, ScheduleOptions? options = null,
        CancellationToken cancel = default) =>
        SetAsync(client, ScheduleCalls.OfJob(name, cron, call, options ?? new()), scope: null, cancel);

    /// <summary>Creates or replaces a schedule that runs a flow with this input. A paused schedule stays paused.</summary>
    /// <exception cref="ArgumentException">The name or an option is not valid.</exception>
    /// <exception cref="SwimException">The name is declared in code, a node refuses the schedule, or no server answered.</exception>
    public static Task<Schedule> SetScheduleAsync<TIn, TOut>(
        this SwimClient client, string name, string cron, Flow<TIn, TOut> flow, TIn input, ScheduleOptions? options = null,
        CancellationToken cancel = default) =>
        SetAsync(client, ScheduleCalls.OfFlow(name, cron, flow, input, options ?? new()), scope: null, cancel);

    /// <summary>Deletes a schedule, even a paused one, and keeps its runs. Returns false if there was no such schedule.</summary>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    /// <exception cref="SwimException">The schedule is declared in code, or too few nodes answered.</exception>
    public static async Task<bool> RemoveScheduleIfExistsAsync(
        this SwimClient client, string name, string @namespace = "", CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        var named = Named(name, @namespace);
        if (await FindUndeclaredAsync(client, named, cancel).ConfigureAwait(false) is null) return false;
        await client.DeleteScheduleAsync(named, cancel).ConfigureAwait(false);
        return true;
    }

    internal static async Task<Schedule> SetAsync(
        SwimClient client, ScheduleInCode schedule, IServiceProvider? scope, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(client);
        var named = Named(schedule.Name, schedule.Namespace);
        var request = schedule.Write!(client.Json.ForHandlers, client.Handlers);
        request.Namespace = named.Namespace;
        request.Name = named.Name;
        if (request.Labels.ContainsKey(DeclaredSchedules.Label))
            throw new ArgumentException($"The label '{DeclaredSchedules.Label}' marks the schedules of AddSchedule. Choose another label.");
        client.Surroundings.Hooks.Apply(request, client.Handlers, scope, schedule.Headers);
        if (await FindUndeclaredAsync(client, named, cancel).ConfigureAwait(false) is null)
            await RefuseIfDeclaredAsync(client, named, cancel).ConfigureAwait(false);
        try
        {
            // Creating the same schedule again writes nothing, whereas each replacement stays on the disk.
            return await client.CreateScheduleAsync(request, cancel).ConfigureAwait(false);
        }
        catch (SwimException other) when (other.Status == StatusCode.AlreadyExists)
        {
            return await client.SaveScheduleAsync(new(request) { Replace = true }, schedule.Headers.Keys, cancel).ConfigureAwait(false);
        }
    }

    private static ScheduleRequest Named(string name, string @namespace)
    {
        ArgumentNullException.ThrowIfNull(name);
        return ScheduleSyntax.IsName(name)
            ? new ScheduleRequest { Namespace = @namespace ?? "", Name = name }
            : throw new ArgumentException($"'{name}' cannot be the name of a schedule: use {ScheduleSyntax.NameRule}.", nameof(name));
    }

    private static async Task<Schedule?> FindUndeclaredAsync(SwimClient client, ScheduleRequest named, CancellationToken cancel)
    {
        try
        {
            var stored = await client.GetScheduleAsync(named, cancel).ConfigureAwait(false);
            return stored.Labels.TryGetValue(DeclaredSchedules.Label, out var owner) ? throw Declared(named.Name, owner) : stored;
        }
        catch (SwimException unknown) when (unknown.Status == StatusCode.NotFound)
        {
            return null;
        }
    }

    // An application may not have saved its schedule yet, or may declare that it is to be removed.
    private static async Task RefuseIfDeclaredAsync(SwimClient client, ScheduleRequest named, CancellationToken cancel)
    {
        var all = await client.ListDeclarationsAsync(named.Namespace, cancel).ConfigureAwait(false);
        if (all.Schedules.FirstOrDefault(one => one.Name == named.Name) is { } declared) throw Declared(named.Name, declared.Application);
    }

    private static SwimException Declared(string name, string application) => new(
        StatusCode.FailedPrecondition, "SCHEDULE_DECLARED",
        $"The schedule '{name}' belongs to the code of the application '{application}', which would undo this change. Choose another "
        + "name, or remove its AddSchedule or RemoveSchedule there and then call DeleteScheduleAsync.", retryable: false);
}
