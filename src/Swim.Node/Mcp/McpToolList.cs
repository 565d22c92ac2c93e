using System.Net;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using ModelContextProtocol;
using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;
using Swim.Core.Pools.Elastic;

namespace Swim.Node.Mcp;

/// <summary>
/// Keeps the tool list of a Model Context Protocol (MCP) server up to date, by polling and by listening for change notifications.
/// Requesting the list also serves as the health check, because newer protocol versions have no ping.
/// </summary>
/// <param name="link">The connection to the server.</param>
/// <param name="reader">Reads the list once.</param>
/// <param name="calls">The tool calls that run on the same connection.</param>
/// <param name="askedPause">Returns the remaining part of the delay that the server requested with Retry-After.</param>
internal sealed class McpToolList(McpLink link, McpToolReader reader, McpCalls calls, Func<TimeSpan> askedPause)
{
    private const string SubscriptionsSince = "2026-07-28";
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FirstPatience = TimeSpan.FromMinutes(1);

    private readonly Channel<bool> _due = Channel.CreateBounded<bool>(1);

    public void AskSoon() => _due.Writer.TryWrite(true);

    /// <summary>
    /// Passes the list to <c>onList</c> after every refresh, whether or not it has changed. This method ends only by throwing. If a later
    /// refresh gets an error response, the server and its running calls are still alive, so the error goes to <paramref name="onRefused"/>
    /// and the refresh is retried.
    /// </summary>
    public async Task FollowAsync(Func<McpTools, Task> onList, Action<Exception> onRefused, CancellationToken cancel)
    {
        using var timer = new Timer(_ => AskSoon(), null, Period, Period);
        link.ForEachSession(client => Listen(client, cancel));
        await onList(await ListAsync(FirstPatience, cancel).ConfigureAwait(false)).ConfigureAwait(false);
        var backoff = new RestartPause();
        for (var wasRefused = false; ;)
        {
            await Task.Delay(Pause + backoff.Next(hadConnected: !wasRefused), cancel).ConfigureAwait(false);
            if (!wasRefused) await _due.Reader.ReadAsync(cancel).ConfigureAwait(false);
            await Task.Delay(askedPause(), cancel).ConfigureAwait(false);
            try
            {
                await onList(await ListAsync(Patience, cancel).ConfigureAwait(false)).ConfigureAwait(false);
                wasRefused = false;
            }
            catch (Exception refusal) when (IsAnswer(refusal))
            {
                onRefused(refusal);
                wasRefused = true;
            }
        }
    }

    private static bool IsAnswer(Exception fault) =>
        fault is McpProtocolException or McpTooLargeException or HttpRequestException { StatusCode: not (null or HttpStatusCode.NotFound) };

    private static async Task<bool> EndsWithinAsync(Task task, TimeSpan time)
    {
        await task.WaitAsync(time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    // A single-threaded server can't respond during a tool call, so the timeout restarts once the running calls have finished. Those calls
    // have their own timeouts.
    private async Task<McpTools> ListAsync(TimeSpan patience, CancellationToken cancel)
    {
        var listing = reader.ReadAsync(cancel);
        if (!await EndsWithinAsync(listing, patience).ConfigureAwait(false))
            await Task.WhenAny(listing, calls.EndedAsync()).ConfigureAwait(false);
        if (!await EndsWithinAsync(listing, patience).ConfigureAwait(false)) throw new TimeoutException("It does not answer.");
        return await listing.ConfigureAwait(false);
    }

    private void Listen(McpClient client, CancellationToken cancel)
    {
        _ = client.RegisterNotificationHandler(NotificationMethods.ToolListChangedNotification, (_, _) =>
        {
            AskSoon();
            return ValueTask.CompletedTask;
        });
        // A server that has lost its sessions may have been upgraded.
        if (client != link.Client) AskSoon();
        if (string.CompareOrdinal(client.NegotiatedProtocolVersion, SubscriptionsSince) < 0) return;
        if (client.ServerCapabilities.Tools is not { ListChanged: true }) return;
        // If this request fails, polling still detects changes.
        var wanted = new JsonObject { ["notifications"] = new JsonObject { ["toolsListChanged"] = true } };
        _ = client.SendRequestAsync(new JsonRpcRequest { Method = RequestMethods.SubscriptionsListen, Params = wanted }, cancel);
    }
}
