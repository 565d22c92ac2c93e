using System.Globalization;
using System.Text;
using System.Threading.Channels;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swim.Node.Calls;

namespace Swim.Node.Http;

/// <summary>
/// Writes an HTTP response as server-sent events (HTML Living Standard, section 9.2), with a comment as a keep-alive when there are no
/// events for a while. The response starts only with the first event or comment, so an earlier failure still becomes an HTTP status. A
/// later failure is sent as a <c>problem</c> event.
/// </summary>
internal sealed class EventStream(HttpResponse response, TimeSpan keepAlive)
{
    /// <summary>The content type of the response.</summary>
    public const string ContentType = "text/event-stream";

    private const int ReconnectMs = 1_000;
    private long _reconnectMs = ReconnectMs;

    /// <summary>Returns true if a request accepts an event stream, as a request from a browser's <c>EventSource</c> does.</summary>
    public static bool IsRequested(HttpRequest request) => HttpMethods.IsGet(request.Method)
        && request.Headers.Accept.Any(static accept => accept?.Contains(ContentType, StringComparison.OrdinalIgnoreCase) is true);

    /// <summary>
    /// Writes all events until the channel completes. If the channel fails before anything has been written, its exception is thrown.
    /// </summary>
    public async Task WriteAllAsync(ChannelReader<ServerEvent> events, CancellationToken cancellation)
    {
        try
        {
            while (await WaitWithKeepAliveAsync(events, cancellation).ConfigureAwait(false))
            {
                while (events.TryRead(out var serverEvent)) await SendAsync(serverEvent.Text, cancellation).ConfigureAwait(false);
            }
        }
        catch (RpcException failure) when (response.HasStarted)
        {
            await SendAsync(new ServerEvent("problem", "", Problem.Of(failure).Text()).Text, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Sends an empty but successful stream that tells the client when to reconnect. An <c>EventSource</c> reconnects automatically after a
    /// successful response, whereas any other status stops it permanently.
    /// </summary>
    public Task RequestReconnectAsync(Problem problem, CancellationToken cancellation)
    {
        _reconnectMs = Math.Max(ReconnectMs, problem.Error.RetryAfterMs);
        return SendAsync($": {problem.Text()}\n\n", cancellation);
    }

    private async Task<bool> WaitWithKeepAliveAsync(ChannelReader<ServerEvent> events, CancellationToken cancellation)
    {
        var more = events.WaitToReadAsync(cancellation).AsTask();
        while (true)
        {
            try
            {
                return await more.WaitAsync(keepAlive, cancellation).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                await SendAsync(": nothing new\n\n", cancellation).ConfigureAwait(false);
            }
        }
    }

    private async Task SendAsync(string text, CancellationToken cancellation)
    {
        if (!response.HasStarted)
        {
            response.ContentType = ContentType;
            // A proxy that buffers responses would delay the events.
            response.Headers["X-Accel-Buffering"] = "no";
            text = string.Create(CultureInfo.InvariantCulture, $"retry: {_reconnectMs}\n\n{text}");
        }

        await TransferMonitor.WriteAsync(response, Encoding.UTF8.GetBytes(text), cancellation).ConfigureAwait(false);
        await response.Body.FlushAsync(cancellation).ConfigureAwait(false);
    }
}

/// <summary>One server-sent event. None of its parts may contain a line break.</summary>
/// <param name="Name">The event type that a client listens for.</param>
/// <param name="Id">The ID that a reconnecting client sends as Last-Event-ID. If it is empty, the previous ID stays in effect.</param>
/// <param name="Data">The payload, as JSON on one line.</param>
internal sealed record ServerEvent(string Name, string Id, string Data)
{
    /// <summary>The event in its wire format.</summary>
    public string Text => $"event: {Name}\n{(Id.Length == 0 ? "" : $"id: {Id}\n")}data: {Data}\n\n";
}
