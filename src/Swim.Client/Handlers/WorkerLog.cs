using Microsoft.Extensions.Logging;

namespace Swim.Client.Handlers;

/// <summary>Defines the log messages of a worker: its connection, its attempts, and warnings about its handlers.</summary>
internal static partial class WorkerLog
{
    public const string HowToKeepLogs = "What handlers log is not kept with their jobs, because it does not reach the logging provider "
        + "Swim. With Serilog, pass writeToProviders: true. Call ClearProviders() before AddSwimNode or AddSwimWorker, not after";

    /// <summary>The worker lists the handlers that it runs.</summary>
    [LoggerMessage(2010, LogLevel.Information, "Worker {Worker} handles {Tasks}")]
    public static partial void Serving(ILogger log, string worker, IEnumerable<string> tasks);

    /// <summary>The worker connected to a node.</summary>
    [LoggerMessage(2011, LogLevel.Information, "Connected to node {Node}")]
    public static partial void Connected(ILogger log, string node);

    // Level: Warning; Debug for most repeats, and inside a node
    /// <summary>The worker has no connection to a node, and is retrying.</summary>
    [LoggerMessage(EventId = 2012, Message = "No connection, trying again: {Reason}")]
    public static partial void Disconnected(ILogger log, LogLevel level, string reason);

    /// <summary>The worker is cancelling running attempts, because it is shutting down or has lost contact with the cluster.</summary>
    [LoggerMessage(2013, LogLevel.Warning, "Cancelling {Count} attempts: {Reason}")]
    public static partial void Cancelling(ILogger log, int count, string reason);

    /// <summary>An attempt failed.</summary>
    [LoggerMessage(2014, LogLevel.Warning, "Attempt {Attempt} of {Tool} failed")]
    public static partial void AttemptFailed(ILogger log, int attempt, string tool, Exception fault);

    /// <summary>A service in a handler's scope threw an exception while it was being disposed.</summary>
    [LoggerMessage(2015, LogLevel.Error, "A service of {Tool} threw while it was disposed")]
    public static partial void NotDisposed(ILogger log, string tool, Exception fault);

    // Level: Error; Debug for most repeats
    /// <summary>An exception in this process broke the connection to the node. The worker is reconnecting.</summary>
    [LoggerMessage(EventId = 2016, Message = "The connection to the node failed in this process. Trying again")]
    public static partial void LinkFailed(ILogger log, LogLevel level, Exception fault);

    /// <summary>A callback registered on a handler's <c>CancellationToken</c> threw an exception.</summary>
    [LoggerMessage(2017, LogLevel.Error, "A callback of the cancellation token of {Tool} threw")]
    public static partial void CallbackFailed(ILogger log, string tool, Exception fault);

    /// <summary>A stored argument matches no parameter of the handler, for example because you removed the parameter.</summary>
    [LoggerMessage(2019, LogLevel.Information, "{Tool} ignores the stored argument '{Argument}', because it has no such parameter")]
    public static partial void ArgumentIgnored(ILogger log, string tool, string argument);

    /// <summary>A shutdown interrupted an attempt. It doesn't count as a failure.</summary>
    [LoggerMessage(2040, LogLevel.Information, "Attempt {Attempt} of {Tool} was interrupted by the stop, and does not count as a failure")]
    public static partial void Interrupted(ILogger log, int attempt, string tool, Exception fault);

    /// <summary>
    /// A handler returned after <see href="docs/guide/handlers.md#respond-to-cancellation">its token was cancelled</see>, so the attempt
    /// doesn't count as succeeded.
    /// </summary>
    [LoggerMessage(2320, LogLevel.Information,
        "Attempt {Attempt} of {Tool} returned after its token was cancelled ({Reason}), so it doesn't count as succeeded")]
    public static partial void ReturnedAfterCancellation(ILogger log, int attempt, string tool, string reason);

    /// <summary>
    /// Handlers' log entries aren't being stored with their jobs. Check your
    /// <see href="docs/operations/monitoring.md#control-the-logs-stored-with-a-job">logging setup</see>.
    /// </summary>
    [LoggerMessage(2050, LogLevel.Warning, HowToKeepLogs)]
    public static partial void LogsNotKept(ILogger log);

    /// <summary>
    /// A run of a <see href="docs/guide/workflow-methods.md">workflow method</see> is blocked until you fix the problem in the message.
    /// </summary>
    [LoggerMessage(2070, LogLevel.Error, "The run {Workflow} of {Tool} is blocked with {Code}: {Reason}")]
    public static partial void RunBlocked(ILogger log, string workflow, string tool, string code, string reason, Exception? fault);

    /// <summary>A run's journal, which records its steps, is temporarily unavailable.</summary>
    [LoggerMessage(2071, LogLevel.Information, "The journal of {Workflow} cannot be read now: {Reason}")]
    public static partial void JournalNotRead(ILogger log, string workflow, string reason);

    /// <summary>A worker has no handlers, so it only enqueues and manages jobs.</summary>
    [LoggerMessage(2172, LogLevel.Warning,
        "The worker has no handlers, so this application only enqueues and manages jobs. To run jobs, call AddTasks or AddTask")]
    public static partial void NoHandlers(ILogger log);
}
