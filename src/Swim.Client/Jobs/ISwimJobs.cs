using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;

namespace Swim.Client.Jobs;

/// <summary>
/// Enqueues, finds, cancels and moves jobs, and manages schedules. It is registered as a scoped service wherever a
/// <see cref="SwimClient"/> is. Every method throws <see cref="SwimException"/> if the cluster refuses the call or does not answer.
/// </summary>
[SuppressMessage("Naming", "CA1716", Justification = "The parameter for the namespace has the name that it has in SwimClient.")]
public interface ISwimJobs
{
    /// <summary>Stores a job and returns its ID. Applications usually call <c>EnqueueAsync&lt;Mailer&gt;(m => m.Send(7))</c>.</summary>
    /// <param name="job">A lambda whose parameter is the handler's class, and whose body calls the handler.</param>
    /// <param name="options">The options of the job, or null for the defaults.</param>
    /// <param name="cancel">A token that ends the wait for the answer.</param>
    /// <exception cref="ArgumentException">The lambda names no handler, an argument has no JSON, or an option is not valid.</exception>
    Task<JobInfo> EnqueueAsync(LambdaExpression job, JobOptions? options = null, CancellationToken cancel = default);

    /// <summary>
    /// Returns the newest open job with this key, or else the job that has it as a plain key. Returns null if there is neither.
    /// </summary>
    Task<JobStatus?> FindAsync(string key, string @namespace = "", CancellationToken cancel = default);

    /// <summary>Cancels the job with this ID. A job that has ended stays as it is.</summary>
    Task CancelAsync(string id, string @namespace = "", CancellationToken cancel = default);

    /// <summary>Cancels the jobs that were enqueued with this key before now. Returns false if none of them was open.</summary>
    Task<bool> CancelByKeyAsync(string key, string @namespace = "", CancellationToken cancel = default);

    /// <summary>Ends the delay, backoff or snooze of the job with this ID. Returns false if it waits for none of these.</summary>
    Task<bool> RunNowAsync(string id, string @namespace = "", CancellationToken cancel = default);

    /// <summary>Moves the end of a job's delay, backoff or snooze. Returns false if the job waits for none of these.</summary>
    Task<bool> RescheduleAsync(string id, DateTimeOffset at, string @namespace = "", CancellationToken cancel = default);

    /// <summary>Starts one run of a schedule now, and returns its ID. The run has the schedule's headers, not the caller's.</summary>
    Task<JobInfo> TriggerScheduleAsync(string name, string @namespace = "", CancellationToken cancel = default);

    /// <summary>Creates or replaces a schedule that runs a job at each tick. A paused schedule stays paused.</summary>
    /// <exception cref="ArgumentException">The name, the lambda or an option is not valid.</exception>
    Task SetScheduleAsync(
        string name, string cron, LambdaExpression job, ScheduleOptions? options = null, CancellationToken cancel = default);

    /// <summary>Deletes a schedule and keeps its runs. Returns false if there was no such schedule.</summary>
    Task<bool> RemoveScheduleIfExistsAsync(string name, string @namespace = "", CancellationToken cancel = default);
}
