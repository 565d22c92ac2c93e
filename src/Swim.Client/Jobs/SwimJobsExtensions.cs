using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;

namespace Swim.Client.Jobs;

/// <summary>Provides the typed overloads of <see cref="ISwimJobs"/>, so that a substitute has to implement each call only once.</summary>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads differ in a required parameter.")]
public static class SwimJobsExtensions
{
    /// <summary>Stores a call of a handler and returns its ID. The arguments are evaluated now.</summary>
    /// <exception cref="ArgumentException">The lambda names no handler, an argument has no JSON, or an option is not valid.</exception>
    public static Task<JobInfo> EnqueueAsync<TTasks>(
        this ISwimJobs jobs, Expression<Action<TTasks>> job, JobOptions? options = null, CancellationToken cancel = default) =>
        NotNull(jobs).EnqueueAsync(job, options, cancel);

    /// <summary>Stores a call of an asynchronous handler and returns its ID. The arguments are evaluated now.</summary>
    /// <exception cref="ArgumentException">The lambda names no handler, an argument has no JSON, or an option is not valid.</exception>
    public static Task<JobInfo> EnqueueAsync<TTasks>(
        this ISwimJobs jobs, Expression<Func<TTasks, Task>> job, JobOptions? options = null, CancellationToken cancel = default) =>
        NotNull(jobs).EnqueueAsync(job, options, cancel);

    /// <summary>Stores a call of an asynchronous handler and returns its ID. The arguments are evaluated now.</summary>
    /// <exception cref="ArgumentException">The lambda names no handler, an argument has no JSON, or an option is not valid.</exception>
    public static Task<JobInfo> EnqueueAsync<TTasks>(
        this ISwimJobs jobs, Expression<Func<TTasks, ValueTask>> job, JobOptions? options = null, CancellationToken cancel = default) =>
        NotNull(jobs).EnqueueAsync(job, options, cancel);

    /// <summary>Creates or replaces a schedule that calls a handler at each tick.</summary>
    /// <exception cref="ArgumentException">The name, the lambda or an option is not valid.</exception>
    public static Task SetScheduleAsync<TTasks>(
        this ISwimJobs jobs, string name, string cron, Expression<Action<TTasks>> job, ScheduleOptions? options = null,
        CancellationToken cancel = default) => NotNull(jobs).SetScheduleAsync(name, cron, job, options, cancel);

    /// <summary>Creates or replaces a schedule that calls an asynchronous handler at each tick.</summary>
    /// <exception cref="ArgumentException">The name, the lambda or an option is not valid.</exception>
    public static Task SetScheduleAsync<TTasks>(
        this ISwimJobs jobs, string name, string cron, Expression<Func<TTasks, Task>> job, ScheduleOptions? options = null,
        CancellationToken cancel = default) => NotNull(jobs).SetScheduleAsync(name, cron, job, options, cancel);

    /// <summary>Creates or replaces a schedule that calls an asynchronous handler at each tick.</summary>
    /// <exception cref="ArgumentException">The name, the lambda or an option is not valid.</exception>
    public static Task SetScheduleAsync<TTasks>(
        this ISwimJobs jobs, string name, string cron, Expression<Func<TTasks, ValueTask>> job, ScheduleOptions? options = null,
        CancellationToken cancel = default) => NotNull(jobs).SetScheduleAsync(name, cron, job, options, cancel);

    private static ISwimJobs NotNull(ISwimJobs jobs) => jobs ?? throw new ArgumentNullException(nameof(jobs));
}
