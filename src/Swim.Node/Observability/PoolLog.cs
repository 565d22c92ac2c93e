using Microsoft.Extensions.Logging;
using Swim.Client.Handlers;
using Swim.Core.Contract;
using Swim.Core.Scheduling;

namespace Swim.Node.Observability;

/// <summary>
/// The log events about worker pools: the processes of elastic pools, MCP servers, circuit breakers, and tasks that no worker serves.
/// </summary>
internal sealed partial class PoolLog(ILogger logger)
{
    /// <summary>The ID of the event that contains a worker's own output, in which flags must not be replaced with setting names.</summary>
    public const int PrintedId = 1304;

    public void Exited(string worker, ExitReason reason, string exitDetails)
    {
        if (reason == ExitReason.Idle) Stopped(worker);
        else if (reason == ExitReason.Crashed) Crashed(worker, exitDetails);
        else Killed(worker, DescribeKillReason(reason), exitDetails);
    }

    /// <summary>
    /// Tasks are waiting for a handler that has had no worker for five minutes. Check for stopped workers or a renamed handler. Repeated
    /// hourly.
    /// </summary>
    [LoggerMessage(1117, LogLevel.Warning, "{Count} tasks wait for {Tool}, which no worker has served for five minutes. {Reason}")]
    public partial void Unserved(int count, string tool, string reason);

    /// <summary>A circuit breaker changed state.</summary>
    [LoggerMessage(1150, LogLevel.Warning, "The circuit breaker {Category} in namespace {Namespace} is {State}")]
    public partial void BreakerMoved(string category, string @namespace, BreakerState state);

    /// <summary>A worker's circuit breaker changed state. Logged by the node that the worker is connected to.</summary>
    [LoggerMessage(1151, LogLevel.Warning, "The circuit breaker of worker {Worker} for pool {Pool} is {State}")]
    public partial void WorkerBreakerMoved(string worker, string pool, BreakerState state);

    /// <summary>
    /// The node started a worker process for an <see href="docs/operations/elastic-pools.md">elastic pool</see>.
    /// </summary>
    [LoggerMessage(1300, LogLevel.Information, "Worker {Worker} started as process {Process}")]
    public partial void Started(string worker, int process);

    /// <summary>A worker process or MCP server printed a line of output.</summary>
    [LoggerMessage(1304, LogLevel.Information, "{Worker}: {Line}")]
    public partial void Printed(string worker, string line);

    /// <summary>An MCP server connected, or its tools changed.</summary>
    [LoggerMessage(1310, LogLevel.Information, "MCP server {Server} offers {Count} tools")]
    public partial void Offers(string server, int count);

    /// <summary>
    /// An MCP server is unavailable, and the node is retrying. Check <see href="docs/guide/mcp.md#call-an-mcp-tool">its
    /// configuration</see>.
    /// </summary>
    [LoggerMessage(1311, LogLevel.Warning, "MCP server {Server} is not available, trying again: {Reason}")]
    public partial void Unavailable(string server, string reason);

    /// <summary>A tool of an MCP server can't be offered. Correct the server, or leave the tool out of its configuration.</summary>
    [LoggerMessage(1312, LogLevel.Warning, "MCP server {Server}: the tool '{Tool}' {Problem}")]
    public partial void ToolLeftOut(string server, string tool, string problem);

    /// <summary>A tool of an MCP server has no usable schema, so wrong arguments are found only when it is called.</summary>
    [LoggerMessage(1414, LogLevel.Warning, "MCP server {Server}: the tool '{Tool}' {Problem}")]
    public partial void ToolNotValidated(string server, string tool, string problem);

    /// <summary>
    /// An MCP server returned an error when asked for its tools. Calls in progress continue. If this persists, check the server.
    /// </summary>
    [LoggerMessage(1313, LogLevel.Warning, "MCP server {Server} does not list its tools, asking again; running calls go on: {Reason}")]
    public partial void ListRefused(string server, string reason);

    private static string DescribeKillReason(ExitReason reason) => reason switch
    {
        ExitReason.Hung => "a handler ignored its cancel",
        ExitReason.Silent => "it answered no pings",
        _ => $"it did not connect to ${PoolVariables.Node} as ${PoolVariables.Id} within start_timeout",
    };

    /// <summary>The node stopped a worker process that it no longer needs.</summary>
    [LoggerMessage(1301, LogLevel.Information, "Worker {Worker} was stopped: it is not needed")]
    private partial void Stopped(string worker);

    /// <summary>A worker process crashed or couldn't start. Check its exit code and last output.</summary>
    [LoggerMessage(1302, LogLevel.Warning, "Worker {Worker} failed: {Details}")]
    private partial void Crashed(string worker, string details);

    /// <summary>
    /// The node killed a worker process that hung, stopped responding or never connected. Check the worker's code and its pool's settings.
    /// </summary>
    [LoggerMessage(1303, LogLevel.Warning, "Worker {Worker} was killed because {Reason}: {Details}")]
    private partial void Killed(string worker, string reason, string details);
}
