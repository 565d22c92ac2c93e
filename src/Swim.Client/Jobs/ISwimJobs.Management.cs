using System.Runtime.CompilerServices;

namespace Swim.Client.Jobs;

/// <content>
/// Contains the methods that inspect and control jobs. Their default implementations throw <see cref="NotSupportedException"/>, so a test
/// double needs only the methods that its tests call.
/// </content>
public partial interface ISwimJobs
{
    /// <summary>Gets a job by its ID.</summary>
    /// <remarks>
    /// For a workflow method that has continued as a new run, the result describes the newest run.
    /// </remarks>
    /// <param name="id">The job ID.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The job, or <see langword="null"/> if the ID is malformed or unknown, or the job was deleted.</returns>
    Task<JobDetails?> GetAsync(string id, string @namespace = "", CancellationToken cancel = default) =>
        throw Missing();

    /// <summary>Lists one page of jobs and other top-level workflows, with the most recently enqueued first.</summary>
    /// <param name="query">The filters, or <see langword="null"/> for the newest 100 jobs.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The page.</returns>
    Task<JobPage> ListAsync(JobQuery? query = null, CancellationToken cancel = default) =>
        throw Missing();

    /// <summary>Runs a failed or cancelled job again, with its original arguments and a new set of attempts.</summary>
    /// <remarks>
    /// Like a bulk retry, this method skips an outdated job: one that was replaced or cancelled through its job key, or a continuation
    /// whose parent never succeeded. If a workflow method has continued as a new run, this method retries the newest run.
    /// </remarks>
    /// <param name="id">The job ID.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>
    /// <see langword="false"/> if the job is unfinished, has succeeded or is outdated; otherwise, <see langword="true"/>.
    /// </returns>
    /// <exception cref="SwimException">The job doesn't exist, or an unfinished job has its job key (<c>KEY_TAKEN</c>).</exception>
    Task<bool> RetryAsync(string id, string @namespace = "", CancellationToken cancel = default) =>
        throw Missing();

    /// <summary>Creates a batch, which enqueues many jobs with few calls.</summary>
    /// <remarks><c>OnEnqueue</c> callbacks receive the services of this object's scope.</remarks>
    /// <returns>An empty batch.</returns>
    SwimBatch NewBatch() => throw Missing();

    /// <summary>Pauses a pool or a handler across the cluster. Running jobs finish, and all others wait.</summary>
    /// <remarks>The pause is stored, and lasts until you call <see cref="ResumeAsync"/>. See docs/guide/pausing.md.</remarks>
    /// <param name="name">A pool such as <c>mail</c>, or a handler such as <c>mail:send</c>.</param>
    /// <param name="reason">A note that the dashboard shows, in one line of up to 255 bytes.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>Whether anything changed, and any warnings.</returns>
    /// <exception cref="SwimException">The name is malformed, or the cluster is unavailable.</exception>
    Task<PauseResult> PauseAsync(string name, string? reason = null, string @namespace = "", CancellationToken cancel = default) =>
        throw Missing();

    /// <summary>Resumes a pool or a handler, optionally under a rate limit.</summary>
    /// <remarks>The rate limit also applies to jobs that are already stored. To change or remove it, call this method again.</remarks>
    /// <param name="name">A pool such as <c>mail</c>, or a handler such as <c>mail:send</c>.</param>
    /// <param name="rate">How many attempts can start in a period, such as <c>100/min</c>, or <see langword="null"/> for no limit.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>Whether anything changed, and any warnings.</returns>
    /// <exception cref="SwimException">The name or rate is malformed, or the cluster is unavailable.</exception>
    Task<PauseResult> ResumeAsync(string name, string? rate = null, string @namespace = "", CancellationToken cancel = default) =>
        throw Missing();

    /// <summary>Lists the pools and handlers that are paused, or were resumed under a rate limit.</summary>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The pools and handlers, sorted by name.</returns>
    Task<IReadOnlyList<PauseInfo>> ListPausesAsync(string @namespace = "", CancellationToken cancel = default) =>
        throw Missing();

    /// <summary>Lists recurring jobs.</summary>
    /// <param name="nameContains">A part of the name, ignoring case, or <see langword="null"/> for all schedules.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>All matching schedules, sorted by name.</returns>
    /// <exception cref="SwimException">Part of the cluster didn't respond, so the list would be incomplete.</exception>
    Task<IReadOnlyList<ScheduleInfo>> ListSchedulesAsync(
        string? nameContains = null, string @namespace = "", CancellationToken cancel = default) =>
        throw Missing();

    /// <summary>Gets a recurring job.</summary>
    /// <param name="name">The schedule name.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The schedule, or <see langword="null"/> if no schedule has that name.</returns>
    Task<ScheduleInfo?> GetScheduleAsync(string name, string @namespace = "", CancellationToken cancel = default) =>
        throw Missing();

    /// <summary>Pauses a recurring job. Its occurrences are skipped until you resume it.</summary>
    /// <param name="name">The schedule name.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A task that completes when the change is stored.</returns>
    /// <exception cref="SwimException">The schedule doesn't exist.</exception>
    Task PauseScheduleAsync(string name, string @namespace = "", CancellationToken cancel = default) =>
        throw Missing();

    /// <summary>Resumes a recurring job at its next occurrence.</summary>
    /// <param name="name">The schedule name.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A task that completes when the change is stored.</returns>
    /// <exception cref="SwimException">The schedule doesn't exist.</exception>
    Task ResumeScheduleAsync(string name, string @namespace = "", CancellationToken cancel = default) =>
        throw Missing();

    /// <summary>Changes only a recurring job's cron expression.</summary>
    /// <remarks>The schedule keeps its arguments, headers, time zone, cron dialect and other options.</remarks>
    /// <param name="name">The schedule name.</param>
    /// <param name="cron">The new cron expression.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The changed schedule.</returns>
    /// <exception cref="SwimException">
    /// The schedule doesn't exist, an application declares it in code (<c>SCHEDULE_DECLARED</c>), or the expression is invalid.
    /// </exception>
    Task<ScheduleInfo> SetScheduleCronAsync(string name, string cron, string @namespace = "", CancellationToken cancel = default) =>
        throw Missing();

    private NotSupportedException Missing([CallerMemberName] string method = "") =>
        new($"{GetType().Name} doesn't implement {nameof(ISwimJobs)}.{method}. Add that method to the class.");
}
