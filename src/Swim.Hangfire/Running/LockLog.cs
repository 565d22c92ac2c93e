using Microsoft.Extensions.Logging;

namespace Swim.Hangfire.Running;

/// <summary>The log messages about the timeouts of <c>[DisableConcurrentExecution]</c>.</summary>
internal static partial class LockLog
{
    /// <summary>
    /// A Hangfire job timed out waiting for its <c>[DisableConcurrentExecution]</c> lock. The message has the state that its filters
    /// elected.
    /// </summary>
    [LoggerMessage(2230, LogLevel.Information, "Job {Job} timed out waiting for the lock '{Resource}', and is now {State}")]
    public static partial void TimedOut(ILogger log, string job, string resource, string state);

    /// <summary>A filter threw while a Hangfire job was timing out. The job keeps waiting for its lock.</summary>
    [LoggerMessage(2231, LogLevel.Warning,
        "A filter threw while workflow {Workflow} was timing out on the lock '{Resource}'. Its job keeps waiting for the lock")]
    public static partial void FilterFailed(ILogger log, string workflow, string resource, Exception error);

    /// <summary>
    /// The jobs that wait for a lock couldn't be checked for timeouts, usually because the cluster was unavailable. The check is repeated
    /// after 10 seconds.
    /// </summary>
    [LoggerMessage(2232, LogLevel.Warning, "The jobs that wait for a lock couldn't be checked for timeouts. The check will be repeated")]
    public static partial void CheckFailed(ILogger log, Exception error);
}
