using System.Linq.Expressions;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client.Flows;
using Swim.Client.Flows.Compiling;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Syntax;
using Swim.Client.Values;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Jobs;

/// <summary>Provides extension methods that declare recurring jobs at startup.</summary>
/// <remarks>
/// The application saves its schedules in the background. A change takes effect when all running instances declare the same schedule. An
/// application can declare up to 1,000 schedules. See docs/guide/schedules.md.
/// </remarks>
public static class ScheduleCalls
{
    /// <summary>Declares a recurring job that runs on a cron schedule.</summary>
    /// <remarks>
    /// <para>
    /// The arguments are evaluated once, during this call, except for <see cref="SwimJob.Tick"/>. If the cron expression or time zone is
    /// invalid or ambiguous, the application fails at startup.
    /// </para>
    /// <para>
    /// If you delete this call, the schedule is paused once no running instance has declared it for a minute. Declaring it again resumes
    /// it, unless an operator has paused it too. To delete the schedule, call <see cref="RemoveSchedule"/>.
    /// </para>
    /// </remarks>
    /// <typeparam name="TTasks">The class or interface that declares the handler.</typeparam>
    /// <param name="swim">The builder of the node or worker.</param>
    /// <param name="name">The schedule name, which has 1 to 64 letters, digits, underscores, hyphens, periods or colons.</param>
    /// <param name="cron">The cron expression, which is evaluated in UTC unless you set <see cref="ScheduleOptions.Zone"/>.</param>
    /// <param name="call">A lambda that calls the handler with the job's arguments.</param>
    /// <param name="options">The schedule options, or <see langword="null"/> to use the defaults.</param>
    /// <returns>The same builder, so that you can chain calls.</returns>
    /// <exception cref="ArgumentException">
    /// The lambda isn't a single call to a handler, an argument reads a clock or creates an ID or a random number, or the cron dialect is
    /// invalid.
    /// </exception>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimNode()
    ///     .AddTasks&lt;Mailer&gt;()
    ///     .AddSchedule&lt;Mailer&gt;("digest", "0 7 * * *", m => m.SendDigestAsync(SwimJob.Tick));
    /// </code>
    /// </example>
    public static SwimBuilder AddSchedule<TTasks>(
        this SwimBuilder swim, string name, string cron, Expression<Action<TTasks>> call, ScheduleOptions? options = null) =>
        Declare(swim, OfJob(name, cron, call, options ?? new ScheduleOptions(), isDeclared: true));

    /// <inheritdoc cref="AddSchedule{TTasks}(SwimBuilder, string, string, Expression{Action{TTasks}}, ScheduleOptions?)"/>
    public static SwimBuilder AddSchedule<TTasks>(
        this SwimBuilder swim, string name, string cron, Expression<Func<TTasks, Task>> call, ScheduleOptions? options = null) =>
        Declare(swim, OfJob(name, cron, call, options ?? new ScheduleOptions(), isDeclared: true));

    /// <inheritdoc cref="AddSchedule{TTasks}(SwimBuilder, string, string, Expression{Action{TTasks}}, ScheduleOptions?)"/>
    public static SwimBuilder AddSchedule<TTasks>(
        this SwimBuilder swim, string name, string cron, Expression<Func<TTasks, ValueTask>> call, ScheduleOptions? options = null) =>
        Declare(swim, OfJob(name, cron, call, options ?? new ScheduleOptions(), isDeclared: true));

    /// <summary>Declares a schedule that runs a typed flow. Each run is named after the schedule.</summary>
    /// <typeparam name="TIn">The type of the flow's input.</typeparam>
    /// <typeparam name="TOut">The type of the flow's output.</typeparam>
    /// <param name="swim">The builder of the node or worker.</param>
    /// <param name="name">The schedule name, which has 1 to 64 letters, digits, underscores, hyphens, periods or colons.</param>
    /// <param name="cron">The cron expression, which is evaluated in UTC unless you set <see cref="ScheduleOptions.Zone"/>.</param>
    /// <param name="flow">The flow to run.</param>
    /// <param name="input">The input to pass to the flow.</param>
    /// <param name="options">The schedule options, or <see langword="null"/> to use the defaults.</param>
    /// <returns>The same builder, so that you can chain calls.</returns>
    /// <exception cref="ArgumentException">
    /// The cron dialect is invalid, or <paramref name="options"/> sets <c>Attempts</c>, <c>Backoff</c> or <c>MaxBackoff</c>, which apply
    /// only to jobs.
    /// </exception>
    public static SwimBuilder AddSchedule<TIn, TOut>(
        this SwimBuilder swim, string name, string cron, Flow<TIn, TOut> flow, TIn input, ScheduleOptions? options = null) =>
        Declare(swim, OfFlow(name, cron, flow, input, options ?? new ScheduleOptions()));

    /// <summary>Deletes a schedule that this application previously declared with <c>AddSchedule</c>.</summary>
    /// <remarks>
    /// The schedule is deleted when no running instance declares it any longer. A schedule that an operator has paused isn't
    /// deleted. Removing the <c>AddSchedule</c> call without calling this method only pauses the schedule.
    /// </remarks>
    /// <param name="swim">The builder of the node or worker.</param>
    /// <param name="name">The schedule name.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <returns>The same builder, so that you can chain calls.</returns>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimNode().RemoveSchedule("digest");
    /// </code>
    /// </example>
    public static SwimBuilder RemoveSchedule(this SwimBuilder swim, string name, string @namespace = "") =>
        Declare(swim, new ScheduleInCode(@namespace, name, null));

    internal static ScheduleInCode OfFlow<TIn, TOut>(string name, string cron, Flow<TIn, TOut> flow, TIn input, ScheduleOptions options)
    {
        ArgumentNullException.ThrowIfNull(flow);
        if (options.Attempts is not null)
            throw new ArgumentException("Attempts is for jobs. In a flow, give the steps WithRetry.", nameof(options));
        if ((options.Backoff ?? options.MaxBackoff) is not null)
            throw new ArgumentException("Backoff and MaxBackoff are for jobs. In a flow, give the steps WithRetry.", nameof(options));
        var flowOptions = new FlowOptions { Name = name, Timeout = options.Timeout, Priority = options.Priority };
        return CreateSchedule(name, cron, options, WriterOf(flowOptions)) with { WriteCall = WriterOf(FlowOptions.Default) };

        Func<ValueJson, HandlerLookup, Submission> WriterOf(FlowOptions run) =>
            (json, lookup) => FlowRuns.Write(flow, input, run with { Json = json.Options }, json, lookup);
    }

    internal static ScheduleInCode OfJob(
        string name, string cron, LambdaExpression lambda, ScheduleOptions options, bool isDeclared = false)
    {
        VaryingArgumentFinder.RejectIn(name, lambda);
        var call = JobCall.ReadScheduled(lambda);
        var job = new JobOptions
        {
            Attempts = options.Attempts,
            Backoff = options.Backoff,
            MaxBackoff = options.MaxBackoff,
            Timeout = options.Timeout,
            Priority = options.Priority,
        };
        return CreateSchedule(name, cron, options, WriterOf(job)) with { Call = lambda, WriteCall = WriterOf(new JobOptions()) };

        // Instances must agree on a declared schedule, so its document can't depend on whether this instance has the handler. Any other
        // schedule outlives deployments, so a copy of the handler's settings would become outdated.
        Func<ValueJson, HandlerLookup, Submission> WriterOf(JobOptions run) => (json, lookup) =>
        {
            var handler = lookup.Find(call.Target);
            return JobEncoder.Write(call, handler, isDeclared ? JobEncoder.WithSettingsOf(handler.Task, run) : run, json);
        };
    }

    private static ScheduleInCode CreateSchedule(
        string name, string cron, ScheduleOptions options, Func<ValueJson, HandlerLookup, Submission> createSubmission)
    {
        ArgumentNullException.ThrowIfNull(cron);
        var expression = options.Dialect switch
        {
            CronDialect.Default => cron,
            CronDialect.Hangfire => ScheduleSyntax.InDialect(ScheduleSyntax.Hangfire, cron),
            CronDialect.Quartz => ScheduleSyntax.InDialect(ScheduleSyntax.Quartz, cron),
            _ => throw new ArgumentException($"{options.Dialect} is not a CronDialect.", nameof(options)),
        };
        return new ScheduleInCode(
            options.Namespace, name, (json, lookup) => RequestOf(expression, options, createSubmission(json, lookup)))
        {
            Headers = options.Headers?.ToDictionary() ?? [],
        };
    }

    private static SwimBuilder Declare(SwimBuilder swim, ScheduleInCode schedule)
    {
        ArgumentNullException.ThrowIfNull(swim);
        ArgumentNullException.ThrowIfNull(schedule.Name, "name");
        ScheduleKeeper.AddTo(swim.Services.AddSingleton(schedule));
        return swim;
    }

    private static CreateScheduleRequest RequestOf(string cron, ScheduleOptions options, Submission run) => new()
    {
        Cron = cron,
        TimeZone = options.Zone,
        Jitter = options.Jitter is { } jitter ? DocumentSyntax.Duration(jitter) : "",
        Overlap = DocumentSyntax.Of<ScheduleOverlap>(options.Overlap),
        CatchUp = DocumentSyntax.Of<ScheduleCatchUp>(options.CatchUp),
        CatchUpWindow = options.CatchUpWindow is { } window ? DocumentSyntax.Duration(window) : "",
        Document = run.Request.Document,
        Format = run.Request.Format,
        InputJson = run.Request.InputJson,
        Headers = { run.Headers?.ToDictionary() ?? [] },
        Labels = { options.Labels?.ToDictionary() ?? [] },
    };
}
