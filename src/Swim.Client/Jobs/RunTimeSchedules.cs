using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using Grpc.Core;
using Swim.Client.Enqueueing;
using Swim.Client.Flows;
using Swim.Client.Syntax;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Jobs;

/// <summary>Provides extension methods that create, replace and delete recurring jobs at run time.</summary>
/// <remarks>
/// Changes that an application makes before its own node has started are saved at startup. To declare a fixed schedule, use
/// <see cref="ScheduleCalls"/>. See docs/guide/schedules.md.
/// </remarks>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads differ in a required parameter, as those of AddSchedule do.")]
public static class RunTimeSchedules
{
    /// <summary>Creates or replaces a recurring job.</summary>
    /// <remarks>
    /// The arguments are evaluated once, during this call, except for <see cref="SwimJob.Tick"/>. A paused schedule stays paused.
    /// </remarks>
    /// <typeparam name="TTasks">The class or interface that declares the handler.</typeparam>
    /// <param name="client">The client that sends the request.</param>
    /// <param name="name">The schedule name, which has 1 to 64 letters, digits, underscores, hyphens, periods or colons.</param>
    /// <param name="cron">The cron expression, which is evaluated in UTC unless you set <see cref="ScheduleOptions.Zone"/>.</param>
    /// <param name="call">A lambda that calls the handler with the job's arguments.</param>
    /// <param name="options">The schedule options, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The stored schedule, or only its name, cron expression and time zone if it will be saved at startup.</returns>
    /// <exception cref="ArgumentException">
    /// The name, the lambda or an option is invalid, or an argument reads a clock or creates an ID or a random number.
    /// </exception>
    /// <exception cref="SwimException">
    /// An application declares the schedule in code (<c>SCHEDULE_DECLARED</c>), the call would change a stored header that isn't in
    /// <see cref="ScheduleOptions.Headers"/> (<c>SCHEDULE_HEADERS_DIFFER</c>), a setting was rejected, or the cluster is unavailable.
    /// </exception>
    /// <example>
    /// <code>
    /// await swim.SetScheduleAsync&lt;Mailer&gt;("digest", "0 7 * * *", m => m.SendDigestAsync(SwimJob.Tick));
    /// </code>
    /// </example>
    public static Task<Schedule> SetScheduleAsync<TTasks>(
        this SwimClient client, string name, string cron, Expression<Action<TTasks>> call, ScheduleOptions? options = null,
        CancellationToken cancel = default) =>
        SetAsync(client, ScheduleCalls.OfJob(name, cron, call, options ?? new()), scope: null, cancel);

    /// <inheritdoc
    ///     cref="SetScheduleAsync{TTasks}(SwimClient, string, string, Expression{Action{TTasks}}, ScheduleOptions?, CancellationToken)"/>
    public static Task<Schedule> SetScheduleAsync<TTasks>(
        this SwimClient client, string name, string cron, Expression<Func<TTasks, Task>> call, ScheduleOptions? options = null,
        CancellationToken cancel = default) =>
        SetAsync(client, ScheduleCalls.OfJob(name, cron, call, options ?? new()), scope: null, cancel);

    /// <inheritdoc
    ///     cref="SetScheduleAsync{TTasks}(SwimClient, string, string, Expression{Action{TTasks}}, ScheduleOptions?, CancellationToken)"/>
    public static Task<Schedule> SetScheduleAsync<TTasks>(
        this SwimClient client, string name, string cron, Expression<Func<TTasks, ValueTask>> call, ScheduleOptions? options = null,
        CancellationToken cancel = default) =>
        SetAsync(client, ScheduleCalls.OfJob(name, cron, call, options ?? new()), scope: null, cancel);

    /// <summary>Creates or replaces a schedule that runs a typed flow.</summary>
    /// <remarks>A paused schedule stays paused.</remarks>
    /// <typeparam name="TIn">The type of the flow's input.</typeparam>
    /// <typeparam name="TOut">The type of the flow's output.</typeparam>
    /// <param name="client">The client that sends the request.</param>
    /// <param name="name">The schedule name, which has 1 to 64 letters, digits, underscores, hyphens, periods or colons.</param>
    /// <param name="cron">The cron expression, which is evaluated in UTC unless you set <see cref="ScheduleOptions.Zone"/>.</param>
    /// <param name="flow">The flow to run.</param>
    /// <param name="input">The input to pass to the flow.</param>
    /// <param name="options">The schedule options, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The stored schedule, or only its name, cron expression and time zone if it will be saved at startup.</returns>
    /// <exception cref="ArgumentException">
    /// The name or an option is invalid, or <paramref name="options"/> sets <c>Attempts</c>, <c>Backoff</c> or <c>MaxBackoff</c>, which
    /// apply only to jobs.
    /// </exception>
    /// <exception cref="SwimException">
    /// An application declares the schedule in code (<c>SCHEDULE_DECLARED</c>), the call would change a stored header that isn't in
    /// <see cref="ScheduleOptions.Headers"/> (<c>SCHEDULE_HEADERS_DIFFER</c>), a setting was rejected, or the cluster is unavailable.
    /// </exception>
    public static Task<Schedule> SetScheduleAsync<TIn, TOut>(
        this SwimClient client, string name, string cron, Flow<TIn, TOut> flow, TIn input, ScheduleOptions? options = null,
        CancellationToken cancel = default) =>
        SetAsync(client, ScheduleCalls.OfFlow(name, cron, flow, input, options ?? new()), scope: null, cancel);

    /// <summary>Deletes a schedule, even if it is paused. Existing runs are kept.</summary>
    /// <param name="client">The client that sends the request.</param>
    /// <param name="name">The schedule name.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>
    /// <see langword="true"/> if the schedule was deleted; <see langword="false"/> if it didn't exist, or will be deleted at startup.
    /// </returns>
    /// <exception cref="ArgumentException"><paramref name="name"/> isn't a valid schedule name.</exception>
    /// <exception cref="SwimException">
    /// An application declares the schedule in code (<c>SCHEDULE_DECLARED</c>), or the cluster is unavailable.
    /// </exception>
    public static async Task<bool> RemoveScheduleIfExistsAsync(
        this SwimClient client, string name, string @namespace = "", CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        client.Transactions.Reject("delete a schedule");
        var identity = IdentityOf(name, @namespace);
        var change = new ScheduleChange(name, null, laterCancel => RemoveAsync(client.IgnoringTransactions, identity, laterCancel));
        return await CallOrHoldAsync(client, () => RemoveAsync(client, identity, cancel), change, cancel).ConfigureAwait(false);
    }

    internal static async Task<Schedule> SetAsync(
        SwimClient client, ScheduleInCode schedule, IServiceProvider? scope, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(client);
        client.Transactions.Reject("save a schedule");
        var identity = IdentityOf(schedule.Name, schedule.Namespace);
        var request = schedule.Write!(client.Json.ForHandlers, client.Handlers);
        request.Namespace = identity.Namespace;
        request.Name = identity.Name;
        if (request.Labels.ContainsKey(DeclaredSchedules.Label))
            throw new ArgumentException($"The label '{DeclaredSchedules.Label}' marks the schedules of AddSchedule. Choose another label.");
        client.Environment.Hooks.Apply(request, client.Handlers, scope, schedule.Headers);
        var change = new ScheduleChange(
            identity.Name, request,
            laterCancel => SaveAsync(client.IgnoringTransactions, schedule, Rebind(client, schedule, request), laterCancel));
        return await CallOrHoldAsync(client, () => SaveAsync(client, schedule, request, cancel), change, cancel).ConfigureAwait(false)
            ?? new Schedule { Name = request.Name, Cron = request.Cron, TimeZone = request.TimeZone };
    }

    private static async Task<T?> CallOrHoldAsync<T>(
        SwimClient client, Func<Task<T>> callAsync, ScheduleChange change, CancellationToken cancel) =>
        client.Environment.EarlySchedules is { } early
            ? await early.CallOrHoldAsync(callAsync, change, cancel).ConfigureAwait(false)
            : await callAsync().ConfigureAwait(false);

    // Rewrites the document of a change that was held until startup, because the settings on the class behind an interface are known only
    // then. The old document is kept if the caller has since modified an argument, because the new one might not match the stored input.
    private static CreateScheduleRequest Rebind(SwimClient client, ScheduleInCode schedule, CreateScheduleRequest request)
    {
        if (schedule.Call is null) return request;
        var current = schedule.Write!(client.Json.ForHandlers, client.Handlers);
        var rebound = current.InputJson == request.InputJson ? new(request) { Document = current.Document } : request.Clone();
        if (SensitiveHeader.PathsIn(current.Headers) is [_, ..] sensitive)
            rebound.Headers[SensitivePaths.Header] = SensitivePaths.Union(SensitiveHeader.PathsIn(request.Headers), sensitive);
        return rebound;
    }

    private static async Task<bool> RemoveAsync(SwimClient client, ScheduleRequest identity, CancellationToken cancel)
    {
        if (await FindUndeclaredAsync(client, identity, cancel).ConfigureAwait(false) is null) return false;
        await client.DeleteScheduleAsync(new(identity) { IfExists = true }, cancel).ConfigureAwait(false);
        return true;
    }

    private static async Task<Schedule> SaveAsync(
        SwimClient client, ScheduleInCode schedule, CreateScheduleRequest request, CancellationToken cancel)
    {
        var identity = IdentityOf(request.Name, request.Namespace);
        if (await FindUndeclaredAsync(client, identity, cancel).ConfigureAwait(false) is null)
            await ThrowIfDeclaredAsync(client, identity, cancel).ConfigureAwait(false);
        try
        {
            // Try to create it first. Creating an identical schedule writes nothing, whereas every replacement is written to disk.
            return await client.CreateScheduleAsync(request, cancel).ConfigureAwait(false);
        }
        catch (SwimException conflict) when (conflict.Status == StatusCode.AlreadyExists)
        {
            return await ScheduleHeaderGuard.ReplaceAsync(client, request, schedule.Headers.Keys, cancel).ConfigureAwait(false);
        }
    }

    private static ScheduleRequest IdentityOf(string name, string @namespace)
    {
        ArgumentNullException.ThrowIfNull(name);
        return ScheduleSyntax.IsName(name)
            ? new ScheduleRequest { Namespace = @namespace ?? "", Name = name }
            : throw new ArgumentException($"'{name}' cannot be the name of a schedule: use {ScheduleSyntax.NameRule}.", nameof(name));
    }

    /// <summary>Returns the stored schedule, or null. Throws if an application declares the schedule in code.</summary>
    internal static async Task<Schedule?> FindUndeclaredAsync(SwimClient client, ScheduleRequest identity, CancellationToken cancel)
    {
        try
        {
            var stored = await client.GetScheduleAsync(identity, cancel).ConfigureAwait(false);
            return stored.Labels.TryGetValue(DeclaredSchedules.Label, out var owner)
                ? throw CreateDeclaredError(identity.Name, owner)
                : stored;
        }
        catch (SwimException notFound) when (notFound.Status == StatusCode.NotFound)
        {
            return null;
        }
    }

    // The declarations are checked too, because an application may not have saved its schedule yet, or may declare that it is to be
    // removed.
    private static async Task ThrowIfDeclaredAsync(SwimClient client, ScheduleRequest identity, CancellationToken cancel)
    {
        var declarations = await client.ListDeclarationsAsync(identity.Namespace, cancel).ConfigureAwait(false);
        if (declarations.Schedules.FirstOrDefault(declaration => declaration.Name == identity.Name) is { } declared)
            throw CreateDeclaredError(identity.Name, declared.Application);
    }

    private static SwimException CreateDeclaredError(string name, string application) => new(
        StatusCode.FailedPrecondition, "SCHEDULE_DECLARED",
        $"The schedule '{name}' belongs to the code of the application '{application}', which would undo this change. Choose another "
        + "name, or remove its AddSchedule or RemoveSchedule there and then call DeleteScheduleAsync.", retryable: false);
}
