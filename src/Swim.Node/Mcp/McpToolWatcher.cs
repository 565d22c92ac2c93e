using System.Net;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using ModelContextProtocol;
using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;
using Swim.Core.Scheduling;

namespace Swim.Node.Mcp;

/// <summary>
/// Keeps the tool list of a Model Context Protocol (MCP) server up to date, by polling and by listening for change notifications.
/// Requesting the list also serves as the health check, because newer protocol versions have no ping.
/// </summary>
/// <param name="link">The connection to the server.</param>
/// <param name="reader">Reads the list once.</param>
/// <param name="calls">The tool calls that run on the same connection.</param>
/// <param name="retryAfter">Returns the remaining part of the delay that the server requested with Retry-After.</param>
internal sealed class McpToolWatcher(McpRenewingClient link, McpToolReader reader, McpToolCaller calls, Func<TimeSpan> retryAfter)
{
    private const string SubscriptionsSince = "2026-07-28";
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MinDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FirstListTimeout = TimeSpan.FromMinutes(1);

    private readonly Channel<bool> _refreshRequests = Channel.CreateBounded<bool>(1);

    public void RequestRefresh() => _refreshRequests.Writer.TryWrite(true);

    /// <summary>
    /// Passes the list to <c>onList</c> after every refresh, whether or not it has changed. This method ends only by throwing. If a later
    /// refresh gets an error response, the server and its running calls are still alive, so the error goes to <paramref name="onRejected"/>
    /// and the refresh is retried.
    /// </summary>
    public async Task WatchAsync(Func<McpTools, Task> onList, Action<Exception> onRejected, CancellationToken cancel)
    {
        using var timer = new Timer(_ => RequestRefresh(), null, PollInterval, PollInterval);
        link.ForEachSession(client => Listen(client, cancel));
        await onList(await ListAsync(FirstListTimeout, cancel).ConfigureAwait(false)).ConfigureAwait(false);
        var backoff = new RestartPause();
        for (var wasRejected = false; ;)
        {
            await Task.Delay(MinDelay + backoff.Next(hadConnected: !wasRejected), cancel).ConfigureAwait(false);
            if (!wasRejected) await _refreshRequests.Reader.ReadAsync(cancel).ConfigureAwait(false);
            await Task.Delay(retryAfter(), cancel).ConfigureAwait(false);
            try
            {
                await onList(await ListAsync(ListTimeout, cancel).ConfigureAwait(false)).ConfigureAwait(false);
                wasRejected = false;
            }
            catch (Exception exception) when (IsErrorResponse(exception))
            {
                onRejected(exception);
                wasRejected = true;
            }
        }
    }

    private static bool IsErrorResponse(Exception exception) =>
        exception is McpProtocolException or McpTooLargeException
            or HttpRequestException { StatusCode: not (null or HttpStatusCode.NotFound) };

    private static async Task<bool> CompletesWithinAsync(Task task, TimeSpan timeout)
    {
        await task.WaitAsync(timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    // A single-threaded server can't respond during a tool call, so the timeout restarts once the running calls have finished. Those calls
    // have their own timeouts.
    private async Task<McpTools> ListAsync(TimeSpan timeout, CancellationToken cancel)
    {
        var listing = reader.ReadAsync(cancel);
        if (!await CompletesWithinAsync(listing, timeout).ConfigureAwait(false))
            await Task.WhenAny(listing, calls.WaitForRunningCallsAsync()).ConfigureAwait(false);
        if (!await CompletesWithinAsync(listing, timeout).ConfigureAwait(false)) throw new TimeoutException("It does not answer.");
        return await listing.ConfigureAwait(false);
    }

    private void Listen(McpClient client, CancellationToken cancel)
    {
        _ = client.RegisterNotificationHandler(NotificationMethods.ToolListChangedNotification, (_, _) =>
        {
            RequestRefresh();
            return ValueTask.CompletedTask;
        });
        // A server that has lost its sessions may have been upgraded.
        if (client != link.Client) RequestRefresh();
        if (string.CompareOrdinal(client.NegotiatedProtocolVersion, SubscriptionsSince) < 0) return;
        if (client.ServerCapabilities.Tools is not { ListChanged: true }) return;
        // If this request fails, polling still detects changes.
        var subscription = new JsonObject { ["notifications"] = new JsonObject { ["toolsListChanged"] = true } };
        _ = client.SendRequestAsync(new JsonRpcRequest { Method = RequestMethods.SubscriptionsListen, Params = subscription }, cancel);
    }
}
