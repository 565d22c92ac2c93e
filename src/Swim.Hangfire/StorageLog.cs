using Microsoft.Extensions.Logging;

namespace Swim.Hangfire;

/// <summary>The log messages about what filters and applications write to the adapter's storage.</summary>
internal static partial class StorageLog
{
    /// <summary>
    /// Removing expired rows from Hangfire's storage, or another of its maintenance tasks, failed. It is retried after a minute.
    /// </summary>
    [LoggerMessage(2222, LogLevel.Warning, "{Process} of Hangfire's storage failed, and will be retried")]
    public static partial void MaintenanceFailed(ILogger log, string process, Exception error);

    /// <summary>
    /// A field of a recurring job was reset, because the job for which a filter had set it ended without running that filter.
    /// </summary>
    [LoggerMessage(2223, LogLevel.Warning,
        "The field '{Field}' of recurring job '{RecurringJob}' was reset to its previous value. A filter set it for job {Job}, which "
        + "ended without running that filter, or was never stored")]
    public static partial void FieldReset(ILogger log, string field, string recurringJob, string job);

    /// <summary>
    /// The adapter couldn't update a recurring job's fields, or remove a job's pending parameters, after the job changed its state.
    /// </summary>
    [LoggerMessage(2224, LogLevel.Debug, "Cleaning up after Hangfire job {Job} failed")]
    public static partial void CleanupFailed(ILogger log, string job, Exception error);

    /// <summary>
    /// A Hangfire job wasn't stored, or ended without its filters, so Swim has run its state filters afterward. Remove any data that only a
    /// server filter would have released.
    /// </summary>
    [LoggerMessage(2225, LogLevel.Warning,
        "Hangfire job {Job} wasn't stored, or ended without its filters. Its state filters have now run, so that they can release their "
        + "data. Remove anything that only a server filter would have released. The keys written last were: {Keys}")]
    public static partial void EndShown(ILogger log, string job, string keys);

    /// <summary>
    /// Running the state filters of such a job failed, so they may still hold data in Hangfire's storage. Swim tries again for a day.
    /// </summary>
    [LoggerMessage(2226, LogLevel.Warning,
        "Hangfire job {Job} wasn't stored, or ended without its filters, and running them has failed. They may still hold data in "
        + "Hangfire's storage. The keys written last were: {Keys}")]
    public static partial void DataNotReleased(ILogger log, string job, string keys, Exception error);

    /// <summary>Looking for jobs that ended without their filters failed. It is retried after a minute.</summary>
    [LoggerMessage(2228, LogLevel.Debug, "Looking for Hangfire jobs that ended without their filters failed, and will be retried")]
    public static partial void SweepFailed(ILogger log, Exception error);

    /// <summary>A filter has set <c>JobExpirationTimeout</c>, but the nodes' retention applies. This is logged once.</summary>
    [LoggerMessage(2242, LogLevel.Warning,
        "A Hangfire filter sets a job's expiration timeout, but the nodes decide how long finished jobs are kept. Set Retention or "
        + "FailedRetention on the nodes instead. This warning isn't repeated")]
    public static partial void ExpirationIgnored(ILogger log);

    /// <summary>
    /// A job parameter wasn't stored, because the job was deleted inside a transaction, or its state change failed. Each parameter is
    /// logged once.
    /// </summary>
    [LoggerMessage(2243, LogLevel.Warning,
        "The parameter '{Parameter}' of a Hangfire job wasn't stored, because the job was deleted inside a transaction, or its state "
        + "didn't change. This warning isn't repeated")]
    public static partial void ParameterIgnored(ILogger log, string parameter);

    /// <summary>A filter has elected another queue for a stored job, which stays in its first queue. Each pair is logged once.</summary>
    [LoggerMessage(2244, LogLevel.Warning,
        "A Hangfire filter has elected the queue '{Elected}' for a stored job, which stays in its first queue, '{Queue}'. "
        + "This warning isn't repeated")]
    public static partial void QueueKept(ILogger log, string elected, string queue);
}
