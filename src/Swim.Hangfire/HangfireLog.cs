using Microsoft.Extensions.Logging;

namespace Swim.Hangfire;

/// <summary>The log messages of the Hangfire adapter.</summary>
internal static partial class HangfireLog
{
    public const string Category = "Swim.Hangfire";

    /// <summary>
    /// The <see href="docs/guide/from-hangfire.md#move-a-running-application">import</see> is waiting for Hangfire's servers to stop.
    /// </summary>
    [LoggerMessage(2200, LogLevel.Information, "The import is waiting for these Hangfire servers to stop: {Servers}")]
    public static partial void WaitingForServers(ILogger log, string servers);

    /// <summary>Jobs were imported from Hangfire's storage.</summary>
    [LoggerMessage(2201, LogLevel.Information,
        "Imported {Queued} queued, {Delayed} delayed, {Awaiting} awaiting and {Recurring} recurring jobs from Hangfire")]
    public static partial void Imported(ILogger log, int queued, int delayed, int awaiting, int recurring);

    /// <summary>A dry run has counted the jobs that would move and stay.</summary>
    [LoggerMessage(2202, LogLevel.Information,
        "Dry run: the import would move {Queued} queued, {Delayed} delayed, {Awaiting} awaiting and {Recurring} recurring jobs. "
        + "{Failed} failed jobs and {Staying} others would stay in Hangfire's storage")]
    public static partial void WouldImport(ILogger log, int queued, int delayed, int awaiting, int recurring, long failed, int staying);

    /// <summary>A dry run has found a job that couldn't be imported. The first 100 such jobs are logged.</summary>
    [LoggerMessage(2203, LogLevel.Warning, "Dry run: {Job} would stay in Hangfire's storage. {Reason}")]
    public static partial void WouldStay(ILogger log, string job, string reason);

    /// <summary>Nothing is left to import, apart from the failed jobs and those of error 2241.</summary>
    [LoggerMessage(2204, LogLevel.Information,
        "Nothing is left to import. {Failed} failed jobs and {Staying} others stay in Hangfire's storage")]
    public static partial void ImportFinished(ILogger log, long failed, int staying);

    /// <summary>Moving jobs between Hangfire's storage and Swim failed. It is being retried.</summary>
    [LoggerMessage(2205, LogLevel.Warning, "Moving jobs between Hangfire and Swim failed, and will be retried")]
    public static partial void RoundFailed(ILogger log, Exception error);

    /// <summary>After <c>ReturnToHangfire</c>, this many jobs are still in Swim.</summary>
    [LoggerMessage(2207, LogLevel.Information, "Swim still stores {Jobs} unfinished and {Recurring} recurring Hangfire jobs")]
    public static partial void Remaining(ILogger log, int jobs, int recurring);

    /// <summary>The cluster isn't available before startup, so changes to recurring jobs will be saved later.</summary>
    [LoggerMessage(2208, LogLevel.Warning,
        "The cluster isn't available yet, so changes to recurring jobs will be saved after startup")]
    public static partial void ChangesHeld(ILogger log, Exception error);

    /// <summary>A change to a recurring job from before startup was rejected, or the application stopped before it was saved.</summary>
    [LoggerMessage(2209, LogLevel.Error, "The change to recurring job '{RecurringJob}' wasn't saved. {Reason}")]
    public static partial void ChangeLost(ILogger log, string recurringJob, string reason);

    /// <summary>A job is postponed, because its worker couldn't call the cluster. Check the worker's token.</summary>
    [LoggerMessage(2210, LogLevel.Warning, "Hangfire job {Job} is postponed, because a call to the cluster failed")]
    public static partial void Postponed(ILogger log, string job, Exception error);

    /// <summary>
    /// A continuation <b>won't start</b> by itself, because its parent couldn't be found. Requeue or delete the continuation.
    /// </summary>
    [LoggerMessage(2212, LogLevel.Error,
        "Continuation {Job} is still waiting, and won't start by itself. Retry workflow {Workflow}, or requeue or delete the "
        + "continuation. {Reason}")]
    public static partial void ContinuationStuck(ILogger log, string job, string workflow, string reason);

    /// <summary><c>TriggerJob</c> created its job, but couldn't update the recurring job's last execution.</summary>
    [LoggerMessage(2213, LogLevel.Warning, "Recurring job '{RecurringJob}' ran, but its last execution wasn't updated")]
    public static partial void TriggerNotRecorded(ILogger log, string recurringJob, Exception error);

    /// <summary>The periodic search for continuations whose parent has finished failed. It is retried after a minute.</summary>
    [LoggerMessage(2214, LogLevel.Debug, "The search for overlooked continuations failed, and will be retried")]
    public static partial void SweepFailed(ILogger log, Exception error);

    /// <summary>
    /// The import is <see href="docs/guide/from-hangfire.md#if-an-instance-fails-during-the-import">waiting</see> for a lock in Hangfire's
    /// storage, or for another node to store its copies.
    /// </summary>
    [LoggerMessage(2215, LogLevel.Information,
        "The import is waiting for a lock in Hangfire's storage, or for another node to store its copies")]
    public static partial void ImportDelayed(ILogger log);

    /// <summary>
    /// A dry run has found a <see href="docs/guide/from-hangfire.md#check-your-filters">filter</see> or filter provider to check before the
    /// import. Each is logged once per start, up to 100.
    /// </summary>
    [LoggerMessage(2216, LogLevel.Warning, "The Hangfire filter {Filter} ({Place}) may not work on Swim. {Advice}")]
    public static partial void FilterUnverified(ILogger log, string filter, string place, string advice);

    /// <summary>A dry run has found something that would stop the application from starting without <c>DryRun</c>.</summary>
    [LoggerMessage(2217, LogLevel.Warning, "Dry run: the application wouldn't start without DryRun. {Reason}")]
    public static partial void WouldNotStart(ILogger log, string reason);

    /// <summary><b>Don't remove Hangfire's storage</b> after the import, because these filters may keep data in it.</summary>
    [LoggerMessage(2218, LogLevel.Warning,
        "Keep Hangfire's storage configured after the import, because these filters may keep data in it: {Filters}")]
    public static partial void KeepStorage(ILogger log, string filters);

    /// <summary>
    /// Hangfire's storage didn't answer at startup, so Swim couldn't check whether it has jobs that need <c>ImportFromHangfire</c>.
    /// </summary>
    [LoggerMessage(2240, LogLevel.Warning, "Hangfire's storage ({Storage}) couldn't be checked for jobs that haven't been imported")]
    public static partial void StorageUnchecked(ILogger log, string storage, Exception error);

    /// <summary>
    /// A job can't be imported, and <b>doesn't run</b> until you <see href="docs/guide/from-hangfire.md#3-check-what-stayed">fix the
    /// cause</see>. The health check is Degraded meanwhile. The first 100 such jobs are logged.
    /// </summary>
    [LoggerMessage(2241, LogLevel.Error, "{Job} stays in Hangfire's storage. {Reason}")]
    public static partial void Stays(ILogger log, string job, string reason);
}
