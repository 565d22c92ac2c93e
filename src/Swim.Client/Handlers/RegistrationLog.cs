using Microsoft.Extensions.Logging;

namespace Swim.Client.Handlers;

/// <summary>Defines the warnings about registrations and calls of handlers that are valid, but may not be intended.</summary>
internal static partial class RegistrationLog
{
    /// <summary>
    /// A registered class inherits a handler name that this application <see href="docs/guide/interfaces.md">doesn't serve</see>. Its jobs
    /// wait for another worker.
    /// </summary>
    [LoggerMessage(2321, LogLevel.Warning, "'{Tool}' is not served here. {Reason}")]
    public static partial void NotServed(ILogger log, string tool, string reason);

    /// <summary>
    /// A class sets <c>NeedsMajority</c>, and its interface doesn't. Move the setting if another application enqueues the job.
    /// </summary>
    [LoggerMessage(2322, LogLevel.Warning,
        "{Method} sets {Settings}, and {Contract} does not. Jobs from an application that doesn't have the class fail. Move the setting "
        + "there")]
    public static partial void SettingsNotInContract(ILogger log, string method, string settings, string contract);

    /// <summary>
    /// A job runs in <see href="docs/guide/interfaces.md#ambiguous-handler-registrations">another class</see> than its lambda or service
    /// names, such as a test fake or a decorator.
    /// </summary>
    [LoggerMessage(2323, LogLevel.Warning, "{Reason}")]
    public static partial void OtherClassRuns(ILogger log, string reason);

    /// <summary>Several types share a job's handler name, so only the worker knows which runs. Call <c>AddRemoteTasks</c>.</summary>
    [LoggerMessage(2324, LogLevel.Warning,
        "{Method} is stored as '{Tool}', a name that other types share, and runs in whichever is registered for it. Repeat the worker's "
        + "registration here: AddRemoteTasks<{Type}>(), with its suffix if it has one")]
    public static partial void NameShared(ILogger log, string method, string tool, string type);

    /// <summary>The worker has options for a pool in which it has no handlers. Check the pool's name.</summary>
    [LoggerMessage(2327, LogLevel.Warning, "There are options for the pool '{Pool}', but this program has handlers only in these: {Pools}")]
    public static partial void PoolNotServed(ILogger log, string pool, string pools);

    /// <summary>
    /// A handler's class couldn't be created at startup. Its jobs fail unless <see href="docs/guide/middleware.md">middleware</see>
    /// supplies what it lacks.
    /// </summary>
    [LoggerMessage(2328, LogLevel.Warning, "{Type} cannot be created at the start, so middleware must supply what it lacks: {Reason}")]
    public static partial void NotCreated(ILogger log, string type, string reason);
}
