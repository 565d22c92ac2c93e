using System.Text.Json.Nodes;
using System.Threading.Channels;
using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;

namespace Swim.Node.Mcp;

/// <summary>Follows which tools a server has. Asking for them is also the health check: newer protocol versions have no ping.</summary>
internal sealed class McpToolList
{
    private const string SubscriptionsSince = "2026-07-28";
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FirstPatience = TimeSpan.FromMinutes(1);

    private readonly Channel<bool> _due = Channel.CreateBounded<bool>(1);
    private readonly McpClient _client;
    private readonly McpCalls _calls;

    public McpToolList(McpClient client, McpCalls calls)
    {
        (_client, _calls) = (client, calls);
        _ = client.RegisterNotificationHandler(NotificationMethods.ToolListChangedNotification, (_, _) =>
        {
            AskSoon();
            return ValueTask.CompletedTask;
        });
    }

    public void AskSoon() => _due.Writer.TryWrite(true);

    /// <summary>Gives the list again and again, changed or not. Ends only by an exception.</summary>
    public async Task FollowAsync(Func<IEnumerable<Tool>, Task> onList, CancellationToken cancel)
    {
        using var timer = new Timer(_ => AskSoon(), null, Period, Period);
        Subscribe(cancel);
        for (var patience = FirstPatience; ; patience = Patience)
        {
            await onList(await ListAsync(patience, cancel).ConfigureAwait(false)).ConfigureAwait(false);
            await Task.Delay(Pause, cancel).ConfigureAwait(false);
            await _due.Reader.ReadAsync(cancel).ConfigureAwait(false);
        }
    }

    private static async Task<bool> EndsWithinAsync(Task task, TimeSpan time)
    {
        await task.WaitAsync(time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    // A server with one thread answers nothing during a call. Each call has its own timeout.
    private async Task<IEnumerable<Tool>> ListAsync(TimeSpan patience, CancellationToken cancel)
    {
        var listing = _client.ListToolsAsync(cancellationToken: cancel).AsTask();
        if (!await EndsWithinAsync(listing, patience).ConfigureAwait(false))
            await Task.WhenAny(listing, _calls.EndedAsync()).ConfigureAwait(false);
        if (!await EndsWithinAsync(listing, patience).ConfigureAwait(false)) throw new TimeoutException("It does not answer.");
        return (await listing.ConfigureAwait(false)).Select(static tool => tool.ProtocolTool);
    }

    // If this request fails, changes are still found once in each period.
    private void Subscribe(CancellationToken cancel)
    {
        if (string.CompareOrdinal(_client.NegotiatedProtocolVersion, SubscriptionsSince) < 0) return;
        if (_client.ServerCapabilities.Tools is not { ListChanged: true }) return;
        var wanted = new JsonObject { ["notifications"] = new JsonObject { ["toolsListChanged"] = true } };
        _ = _client.SendRequestAsync(new JsonRpcRequest { Method = RequestMethods.SubscriptionsListen, Params = wanted }, cancel);
    }
}
