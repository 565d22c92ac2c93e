using System.Text.Json.Nodes;
using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;

namespace Swim.Node.Mcp;

/// <summary>One client of the SDK. It is closed when it has been replaced and its last request has ended.</summary>
internal sealed class McpSession(McpClient client)
{
    private static readonly TimeSpan CancelPatience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ClosePatience = TimeSpan.FromSeconds(1);

    // The connection is the first user.
    private int _users = 1;

    public McpClient Client => client;

    /// <summary>To be followed by <see cref="LeaveAsync"/>.</summary>
    public McpSession Enter()
    {
        Interlocked.Increment(ref _users);
        return this;
    }

    /// <summary>Never fails: a server need not take part in the end of a session.</summary>
    public async Task LeaveAsync()
    {
        if (Interlocked.Decrement(ref _users) > 0) return;
        await client.DisposeAsync().AsTask().WaitAsync(ClosePatience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>The result of a request. The server is told when a call is cancelled.</summary>
    public async Task<JsonNode?> AskAsync(JsonRpcRequest request, CancellationToken cancel)
    {
        try
        {
            return (await client.SendRequestAsync(request, cancel).ConfigureAwait(false)).Result;
        }
        catch (Exception) when (cancel.IsCancellationRequested && request.Method == RequestMethods.ToolsCall)
        {
            await CancelAsync(request.Id).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    // The SDK does not send this while an HTTP request is open. A server ignores a second one.
    private async Task CancelAsync(RequestId id)
    {
        using var limit = new CancellationTokenSource(CancelPatience);
        var notice = new CancelledNotificationParams { RequestId = id };
        await client.SendNotificationAsync(NotificationMethods.CancelledNotification, notice, null, limit.Token).ConfigureAwait(false);
    }
}
