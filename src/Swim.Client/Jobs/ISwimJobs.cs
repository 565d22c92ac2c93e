using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;

namespace Swim.Client.Jobs;

/// <summary>Defines methods to enqueue, find, retry, pause and cancel background jobs, and to manage recurring jobs.</summary>
/// <remarks>
/// <para>
/// <c>AddSwimNode</c>, <c>AddSwimWorker</c> and <c>AddSwimClient</c> register this interface as a scoped service. The strongly typed
/// overloads are in <see cref="SwimJobsExtensions"/>. See docs/guide/jobs.md.
/// </para>
/// <para>Every method throws <see cref="SwimException"/> if the cluster rejects the call or doesn't respond.</para>
/// <para>
/// Inside a <c>TransactionScope</c>, a new job is saved in the outbox. If there is no outbox, and for any other change, the call throws
/// <see cref="InvalidOperationException"/>. See docs/guide/outbox.md.
/// </para>
/// </remarks>
/// <example>
/// <code>
/// app.MapPost("/users/{userId}/welcome", async (int userId, ISwimJobs jobs) =>
/// {
///     var job = await jobs.EnqueueAsync&lt;Mailer&gt;(m => m.SendWelcomeAsync(userId));
///     return job.Id;
/// });
/// </code>
/// </example>
[SuppressMessage("Naming", "CA1716", Justification = "The parameter for the namespace has the name that it has in SwimClient.")]
public partial interface ISwimJobs
{
    /// <summary>Enqueues a background job from an untyped lambda expression.</summary>
    /// <remarks>
    /// <para>Applications usually call the strongly typed overloads in <see cref="SwimJobsExtensions"/>, which call this method.</para>
    /// <para>A job can run more than once, for example after a crash, so make its handler idempotent.</para>
    /// </remarks>
    /// <param name="job">A lambda that has the handler's class as its only parameter, and calls the handler.</param>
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
    Task<JobInfo> EnqueueAsync(LambdaExpression job, JobOptions? options = null, CancellationToken cancel = default);

    /// <summary>Finds a job by its job key.</summary>
    /// <remarks>
    /// This method returns the newest unfinished job with the key. It finds a finished job only if that job was enqueued with
    /// <see cref="KeyRule.Once"/>. It doesn't find continuations.
    /// </remarks>
    /// <param name="key">The job key.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The job's status, or <see langword="null"/> if no job is found.</returns>
    /// <exception cref="ArgumentException"><paramref name="key"/> is <see langword="null"/> or empty.</exception>
    /// <exception cref="SwimException">Too few of the nodes that store the job or its key responded.</exception>
    /// <example>
    /// <code>
    /// JobStatus? export = await jobs.FindAsync("export:42");
    /// bool inProgress = export is { IsOpen: true };
    /// </code>
    /// </example>
    Task<JobStatus?> FindAsync(string key, string @namespace = "", CancellationToken cancel = default);

    /// <summary>Requests cancellation of a job.</summary>
    /// <remarks>
    /// This method doesn't wait for the job to stop. A running handler is notified through its <see cref="CancellationToken"/>, and may
    /// still complete its work. Cancelling a finished job has no effect.
    /// </remarks>
    /// <param name="id">The job ID.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A task that completes when the cancellation request is stored.</returns>
    /// <exception cref="SwimException">The job doesn't exist, or the cluster is unavailable.</exception>
    Task CancelAsync(string id, string @namespace = "", CancellationToken cancel = default);

    /// <summary>Requests cancellation of all unfinished jobs that have the specified job key.</summary>
    /// <remarks>
    /// The cancellation also applies to continuations with the key, whatever their parent, and to earlier jobs that are still in the
    /// outbox. It doesn't apply to jobs that you enqueue afterward. An unknown job key is not an error.
    /// </remarks>
    /// <param name="key">The job key.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns><see langword="true"/> if an unfinished job had the key; otherwise, <see langword="false"/>.</returns>
    /// <exception cref="ArgumentException">
    /// <paramref name="key"/> is <see langword="null"/> or empty, exceeds 255 bytes of UTF-8, or contains a control character.
    /// </exception>
    /// <exception cref="SwimException">The cluster rejected the call or is unavailable.</exception>
    Task<bool> CancelByKeyAsync(string key, string @namespace = "", CancellationToken cancel = default);

    /// <summary>Makes a job due immediately, skipping the rest of its initial delay, retry delay or snooze.</summary>
    /// <param name="id">The job ID.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns><see langword="true"/> if the job was waiting for one of those delays; otherwise, <see langword="false"/>.</returns>
    /// <exception cref="SwimException">The job doesn't exist, or the cluster is unavailable.</exception>
    Task<bool> RunNowAsync(string id, string @namespace = "", CancellationToken cancel = default);

    /// <summary>Changes when a job's initial delay, retry delay or snooze ends.</summary>
    /// <remarks>The job keeps its ID and its count of failed attempts.</remarks>
    /// <param name="id">The job ID.</param>
    /// <param name="at">The new due time. A time in the past means now.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns><see langword="true"/> if the job was waiting for one of those delays; otherwise, <see langword="false"/>.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="at"/> is more than 3,650 days in the future.</exception>
    /// <exception cref="SwimException">The job doesn't exist, or the cluster is unavailable.</exception>
    Task<bool> RescheduleAsync(string id, DateTimeOffset at, string @namespace = "", CancellationToken cancel = default);

    /// <summary>Starts one run of a recurring job immediately.</summary>
    /// <remarks>
    /// The run starts even if the schedule is paused or another run is in progress. It receives the schedule's headers, not the caller's.
    /// </remarks>
    /// <param name="name">The schedule name.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>An object that contains the ID of the new run.</returns>
    /// <exception cref="SwimException">The schedule doesn't exist, or the cluster is unavailable.</exception>
    Task<JobInfo> TriggerScheduleAsync(string name, string @namespace = "", CancellationToken cancel = default);

    /// <summary>Creates or replaces a recurring job from an untyped lambda expression.</summary>
    /// <remarks>
    /// <para>Applications usually call the strongly typed overloads in <see cref="SwimJobsExtensions"/>, which call this method.</para>
    /// <para>A paused schedule stays paused.</para>
    /// </remarks>
    /// <param name="name">The schedule name, which has 1 to 64 letters, digits, underscores, hyphens, periods or colons.</param>
    /// <param name="cron">The cron expression, which is evaluated in UTC unless you set <see cref="ScheduleOptions.Zone"/>.</param>
    /// <param name="job">A lambda that has the handler's class as its only parameter, and calls the handler.</param>
    /// <param name="options">The schedule options, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A task that completes when the schedule is stored, or is held until the application's node starts.</returns>
    /// <exception cref="ArgumentException">The name, the lambda or an option is invalid.</exception>
    /// <exception cref="SwimException">
    /// An application declares the schedule in code (<c>SCHEDULE_DECLARED</c>), the call would change a stored header that isn't in
    /// <see cref="ScheduleOptions.Headers"/> (<c>SCHEDULE_HEADERS_DIFFER</c>), a setting was rejected, or the cluster is unavailable.
    /// </exception>
    Task SetScheduleAsync(
        string name, string cron, LambdaExpression job, ScheduleOptions? options = null, CancellationToken cancel = default);

    /// <summary>Deletes a recurring job's schedule, even if it is paused. Existing runs are kept.</summary>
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
    Task<bool> RemoveScheduleIfExistsAsync(string name, string @namespace = "", CancellationToken cancel = default);
}
