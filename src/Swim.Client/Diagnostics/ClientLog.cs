using Microsoft.Extensions.Logging;

namespace Swim.Client;

/// <summary>
/// Defines the log messages of <c>SwimClient</c>, mainly about failing servers and about values that don't survive serialization.
/// </summary>
internal static partial class ClientLog
{
    /// <summary>A server is unreachable, timed out, or returned a transient error such as <c>BUSY</c>.</summary>
    [LoggerMessage(2001, LogLevel.Warning, "{Server} failed: {Code}: {Detail}")]
    public static partial void ServerFailed(ILogger log, ServerAddress server, string code, string detail);

    /// <summary>All servers failed, and the client is waiting before it retries.</summary>
    [LoggerMessage(2002, LogLevel.Debug, "No server answered in round {Round} (last error {Code}). Trying again in {Pause}")]
    public static partial void Pausing(ILogger log, int round, TimeSpan pause, string code);

    /// <summary>The client is resuming a wait or watch for a workflow after an error.</summary>
    [LoggerMessage(2003, LogLevel.Debug, "Following {WorkflowId} continues after {Code}")]
    public static partial void FollowingOn(ILogger log, string workflowId, string code);

    /// <summary>
    /// The server hasn't responded, so the client is resending the request. If the server is just slow, increase <c>ServerTimeout</c>.
    /// </summary>
    [LoggerMessage(2005, LogLevel.Warning,
        "{Server} has not responded to {Method}, so the request is sent again. If the server is only slow, increase ServerTimeout")]
    public static partial void SendingAgain(ILogger log, ServerAddress server, string method);

    /// <summary>A server that had failed is responding again.</summary>
    [LoggerMessage(2006, LogLevel.Information, "{Server} has recovered. Failed calls: {Failures}")]
    public static partial void ServerRecovered(ILogger log, ServerAddress server, long failures);

    /// <summary>Another call to a failing server has failed.</summary>
    [LoggerMessage(2007, LogLevel.Debug, "{Server} failed again: {Code}: {Detail}")]
    public static partial void ServerFailedAgain(ILogger log, ServerAddress server, string code, string detail);

    /// <summary>
    /// The cluster stored a <see href="docs/guide/pausing.md#check-the-result">pause or its end</see>, and returned a warning about its
    /// current state, such as that no connected worker has the name. The call's result contains the same text.
    /// </summary>
    [LoggerMessage(2150, LogLevel.Warning, "Pausing or resuming '{Name}' might not have the intended effect. {Reason}")]
    public static partial void DoubtfulPause(ILogger logger, string name, string reason);
}
