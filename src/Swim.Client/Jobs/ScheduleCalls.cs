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

/// <summary>
/// Declares schedules in code. The application saves them in the background, and changes one once all its instances declare the same.
/// Manual: docs/guide/schedules.md.
/// </summary>
public static class ScheduleCalls
{
    /// <summary>
    /// Runs a job at each tick of <paramref name="cron"/>. The arguments are evaluated now, but for <see cref="SwimJob.Tick"/>. A wrong
    /// expression or time zone stops the start of a node.
    /// </summary>
    /// <exception cref="ArgumentException">The lambda names no handler.</exception>
    public static SwimBuilder AddSchedule<TTasks>(
        this SwimBuilder swim, string name, string cron, Expression<Action<TTasks>> call, ScheduleOptions? options = null) =>
        Declare(swim, OfJob(name, cron, call, options ?? new ScheduleOptions()));

    /// <inheritdoc cref="AddSchedule{TTasks}(SwimBuilder, string, string, Expression{Action{TTasks}}, ScheduleOptions?)"/>
    public static SwimBuilder AddSchedule<TTasks>(
        this SwimBuilder swim, string name, string cron, Expression<Func<TTasks, Task>> call, ScheduleOptions? options = null) =>
        Declare(swim, OfJob(name, cron, call, options ?? new ScheduleOptions()));

    /// <inheritdoc cref="AddSchedule{TTasks}(SwimBuilder, string, string, Expression{Action{TTasks}}, ScheduleOptions?)"/>
    public static SwimBuilder AddSchedule<TTasks>(
        this SwimBuilder swim, string name, string cron, Expression<Func<TTasks, ValueTask>> call, ScheduleOptions? options = null) =>
        Declare(swim, OfJob(name, cron, call, options ?? new ScheduleOptions()));

    /// <summary>Runs a flow with this input at each tick of <paramref name="cron"/>. Its runs have the name of the schedule.</summary>
    /// <exception cref="ArgumentException"><see cref="ScheduleOptions.Attempts"/> or a backoff is set.</exception>
    public static SwimBuilder AddSchedule<TIn, TOut>(
        this SwimBuilder swim, string name, string cron, Flow<TIn, TOut> flow, TIn input, ScheduleOptions? options = null) =>
        Declare(swim, OfFlow(name, cron, flow, input, options ?? new ScheduleOptions()));

    /// <summary>
    /// Deletes a schedule that this application declared before, once none of its instances declares it any more. One that is paused
    /// stays. Merely leaving out <c>AddSchedule</c> deletes nothing.
    /// </summary>
    public static SwimBuilder RemoveSchedule(this SwimBuilder swim, string name, string @namespace = "") =>
        Declare(swim, new ScheduleInCode(@namespace, name, null));

    internal static ScheduleInCode OfFlow<TIn, TOut>(string name, string cron, Flow<TIn, TOut> flow, TIn input, ScheduleOptions options)
    {
        ArgumentNullException.ThrowIfNull(flow);
        if (options.Attempts is not null)
            throw new ArgumentException("Attempts is for jobs. In a flow, give the steps WithRetry.", nameof(options));
        if ((options.Backoff ?? options.MaxBackoff) is not null)
            throw new ArgumentException("Backoff and MaxBackoff are for jobs. In a flow, give the steps WithRetry.", nameof(options));
        var ofFlow = new FlowOptions { Name = name, Timeout = options.Timeout, Priority = options.Priority };
        return InCode(
            name, cron, options, (json, lookup) => FlowRuns.Write(flow, input, ofFlow with { Json = json.Options }, json, lookup));
    }

    internal static ScheduleInCode OfJob(string name, string cron, LambdaExpression lambda, ScheduleOptions options)
    {
        var call = JobCall.ReadScheduled(lambda);
        var job = new JobOptions
        {
            Attempts = options.Attempts,
            Backoff = options.Backoff,
            MaxBackoff = options.MaxBackoff,
            Timeout = options.Timeout,
            Priority = options.Priority,
        };
        var schedule = InCode(
            name, cron, options, (json, lookup) => JobDocument.Write(call, job, json, lookup, JobDocument.ScheduledAttempts));
        return schedule with { Call = lambda };
    }

    private static ScheduleInCode InCode(string name, string cron, ScheduleOptions options, Func<ValueJson, HandlerLookup, Submission> run)
    {
        ArgumentNullException.ThrowIfNull(cron);
        var expression = options.Dialect switch
        {
            CronDialect.Default => cron,
            CronDialect.Hangfire => ScheduleSyntax.InDialect(ScheduleSyntax.Hangfire, cron),
            CronDialect.Quartz => ScheduleSyntax.InDialect(ScheduleSyntax.Quartz, cron),
            _ => throw new ArgumentException($"{options.Dialect} is not a CronDialect.", nameof(options)),
        };
        return new ScheduleInCode(options.Namespace, name, (json, lookup) => RequestOf(expression, options, run(json, lookup).Request))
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

    private static CreateScheduleRequest RequestOf(string cron, ScheduleOptions options, SubmitWorkflowRequest run) => new()
    {
        Cron = cron,
        TimeZone = options.Zone,
        Jitter = options.Jitter is { } jitter ? Spelling.Duration(jitter) : "",
        Overlap = Spelling.Of<ScheduleOverlap>(options.Overlap),
        CatchUp = Spelling.Of<ScheduleCatchUp>(options.CatchUp),
        CatchUpWindow = options.CatchUpWindow is { } window ? Spelling.Duration(window) : "",
        Document = run.Document,
        Format = run.Format,
        InputJson = run.InputJson,
        Labels = { options.Labels?.ToDictionary() ?? [] },
    };
}
