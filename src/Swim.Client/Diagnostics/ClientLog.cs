using Microsoft.Extensions.Logging;

namespace Swim.Client;

/// <summary>
/// Defines the log messages of <c>SwimClient</c>, mainly about failing servers and about values that don't survive serialization.
/// </summary>
internal static partial class ClientLog
{
    [LoggerMessage(2001, LogLevel.Warning, "{Server} failed: {Code}: {Detail}")]
    public static partial void ServerFailed(ILogger log, ServerAddress server, string code, string detail);

    [LoggerMessage(2002, LogLevel.Debug, "No server answered in round {Round} (last error {Code}). Trying again in {Pause}")]
    public static partial void Pausing(ILogger log, int round, TimeSpan pause, string code);

    [LoggerMessage(2003, LogLevel.Debug, "Following {WorkflowId} continues after {Code}")]
    public static partial void FollowingOn(ILogger log, string workflowId, string code);

    [LoggerMessage(2004, LogLevel.Warning, "A value does not arrive as it left: {Loss}")]
    public static partial void ValueChanged(ILogger log, string loss);

    [LoggerMessage(2005, LogLevel.Warning,
        "{Server} has not responded to {Method}, so the request is sent again. If the server is only slow, increase ServerTimeout")]
    public static partial void SendingAgain(ILogger log, ServerAddress server, string method);

    [LoggerMessage(2006, LogLevel.Information, "{Server} has recovered. Failed calls: {Failures}")]
    public static partial void ServerRecovered(ILogger log, ServerAddress server, long failures);

    [LoggerMessage(2007, LogLevel.Debug, "{Server} failed again: {Code}: {Detail}")]
    public static partial void ServerFailedAgain(ILogger log, ServerAddress server, string code, string detail);

    [LoggerMessage(2009, LogLevel.Warning, "A flow may not do what it seems to: {Doubt}")]
    public static partial void DoubtfulFlow(ILogger log, string doubt);

    [LoggerMessage(2150, LogLevel.Warning, "Pausing or resuming '{Name}' might not have the intended effect. {Reason}")]
    public static partial void DoubtfulPause(ILogger logger, string name, string reason);
}
