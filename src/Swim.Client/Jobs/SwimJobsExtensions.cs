using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;

namespace Swim.Client.Jobs;

/// <summary>Provides strongly typed extension methods for <see cref="ISwimJobs"/>.</summary>
/// <remarks>Each overload calls the interface method of the same name, so a test double only needs to implement that method.</remarks>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads differ in a required parameter.")]
public static class SwimJobsExtensions
{
    /// <summary>Enqueues a background job.</summary>
    /// <remarks>
    /// <para>
    /// The arguments are evaluated and serialized immediately, and the handler is called later. Pass <c>default!</c> for a
    /// <see cref="TaskContext"/> or <see cref="CancellationToken"/> parameter.
    /// </para>
    /// <para>A job can run more than once, for example after a crash, so make its handler idempotent.</para>
    /// </remarks>
    /// <typeparam name="TTasks">The class or interface that declares the handler.</typeparam>
    /// <param name="jobs">The job service.</param>
    /// <param name="job">A lambda that calls the handler with the job's arguments.</param>
    /// <param name="options">The job options, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The ID of the new job, or of the existing job if this one was skipped as a duplicate.</returns>
    /// <exception cref="ArgumentException">
    /// The lambda isn't a single call to a handler, an argument can't be serialized, or an option is invalid.
    /// </exception>
    /// <exception cref="SwimException">
    /// The cluster rejected the job, for example because another handler uses the job key (<c>KEY_TAKEN</c>), the parent job doesn't exist
    /// (<c>PARENT_NOT_FOUND</c>) or the queue is full (<c>QUEUE_FULL</c>). This exception is also thrown if no node responded, in which
    /// case the job may have been stored. To repeat the call without creating a duplicate, set <see cref="JobOptions.Key"/> and use the
    /// default rule.
    /// </exception>
    /// <example>
    /// <code>
    /// JobInfo job = await jobs.EnqueueAsync&lt;Mailer&gt;(m => m.SendWelcomeAsync(7));
    /// </code>
    /// </example>
    public static Task<JobInfo> EnqueueAsync<TTasks>(
        this ISwimJobs jobs, Expression<Action<TTasks>> job, JobOptions? options = null, CancellationToken cancel = default) =>
        NotNull(jobs).EnqueueAsync(job, options, cancel);

    /// <inheritdoc cref="EnqueueAsync{TTasks}(ISwimJobs, Expression{Action{TTasks}}, JobOptions?, CancellationToken)"/>
    public static Task<JobInfo> EnqueueAsync<TTasks>(
        this ISwimJobs jobs, Expression<Func<TTasks, Task>> job, JobOptions? options = null, CancellationToken cancel = default) =>
        NotNull(jobs).EnqueueAsync(job, options, cancel);

    /// <inheritdoc cref="EnqueueAsync{TTasks}(ISwimJobs, Expression{Action{TTasks}}, JobOptions?, CancellationToken)"/>
    public static Task<JobInfo> EnqueueAsync<TTasks>(
        this ISwimJobs jobs, Expression<Func<TTasks, ValueTask>> job, JobOptions? options = null, CancellationToken cancel = default) =>
        NotNull(jobs).EnqueueAsync(job, options, cancel);

    /// <summary>Creates or replaces a recurring job.</summary>
    /// <remarks>
    /// The arguments are evaluated once, during this call, except for <see cref="SwimJob.Tick"/>. A paused schedule stays paused.
    /// </remarks>
    /// <typeparam name="TTasks">The class or interface that declares the handler.</typeparam>
    /// <param name="jobs">The job service.</param>
    /// <param name="name">The schedule name, which has 1 to 64 letters, digits, underscores, hyphens, periods or colons.</param>
    /// <param name="cron">The cron expression, which is evaluated in UTC unless you set <see cref="ScheduleOptions.Zone"/>.</param>
    /// <param name="job">A lambda that calls the handler with the job's arguments.</param>
    /// <param name="options">The schedule options, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A task that completes when the schedule is stored.</returns>
    /// <exception cref="ArgumentException">The name, the lambda or an option is invalid.</exception>
    /// <exception cref="SwimException">
    /// An application declares the schedule in code (<c>SCHEDULE_DECLARED</c>), the call would change a stored header that isn't in
    /// <see cref="ScheduleOptions.Headers"/> (<c>SCHEDULE_HEADERS_DIFFER</c>), a setting was rejected, or the cluster is unavailable.
    /// </exception>
    /// <example>
    /// <code>
    /// await jobs.SetScheduleAsync&lt;Exporter&gt;("export:42", "0 6 * * MON", e => e.ExportAsync(42));
    /// </code>
    /// </example>
    public static Task SetScheduleAsync<TTasks>(
        this ISwimJobs jobs, string name, string cron, Expression<Action<TTasks>> job, ScheduleOptions? options = null,
        CancellationToken cancel = default) => NotNull(jobs).SetScheduleAsync(name, cron, job, options, cancel);

    /// <inheritdoc
    ///     cref="SetScheduleAsync{TTasks}(ISwimJobs, string, string, Expression{Action{TTasks}}, ScheduleOptions?, CancellationToken)"/>
    public static Task SetScheduleAsync<TTasks>(
        this ISwimJobs jobs, string name, string cron, Expression<Func<TTasks, Task>> job, ScheduleOptions? options = null,
        CancellationToken cancel = default) => NotNull(jobs).SetScheduleAsync(name, cron, job, options, cancel);

    /// <inheritdoc
    ///     cref="SetScheduleAsync{TTasks}(ISwimJobs, string, string, Expression{Action{TTasks}}, ScheduleOptions?, CancellationToken)"/>
    public static Task SetScheduleAsync<TTasks>(
        this ISwimJobs jobs, string name, string cron, Expression<Func<TTasks, ValueTask>> job, ScheduleOptions? options = null,
        CancellationToken cancel = default) => NotNull(jobs).SetScheduleAsync(name, cron, job, options, cancel);

    private static ISwimJobs NotNull(ISwimJobs jobs) => jobs ?? throw new ArgumentNullException(nameof(jobs));
}
