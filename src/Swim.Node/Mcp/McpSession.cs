using System.Text.Json.Nodes;
using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;

namespace Swim.Node.Mcp;

/// <summary>
/// A reference-counted session with a Model Context Protocol (MCP) server. The SDK's client is closed once the session has been replaced
/// and its last request has finished.
/// </summary>
internal sealed class McpSession(McpClient client)
{
    private static readonly TimeSpan CancelTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(1);

    // The connection holds the first reference.
    private int _references = 1;

    public McpClient Client => client;

    /// <summary>Adds a reference, which must be released with <see cref="ReleaseAsync"/>.</summary>
    public McpSession Acquire()
    {
        Interlocked.Increment(ref _references);
        return this;
    }

    /// <summary>
    /// Releases a reference, and closes the session if it was the last. This never throws, because a server doesn't have to cooperate in
    /// closing a session.
    /// </summary>
    public async Task ReleaseAsync()
    {
        if (Interlocked.Decrement(ref _references) > 0) return;
        await client.DisposeAsync().AsTask().WaitAsync(CloseTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Sends a request and returns its result. If a tool call is cancelled, the server is notified.</summary>
    public async Task<JsonNode?> SendAsync(JsonRpcRequest request, CancellationToken cancel)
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

    // The SDK doesn't send this notification while an HTTP request is open. If it does send it, the server ignores the duplicate.
    private async Task CancelAsync(RequestId id)
    {
        using var timeout = new CancellationTokenSource(CancelTimeout);
        var notification = new CancelledNotificationParams { RequestId = id };
        await client.SendNotificationAsync(NotificationMethods.CancelledNotification, notification, null,
            timeout.Token).ConfigureAwait(false);
    }
}
