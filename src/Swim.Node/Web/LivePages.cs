using System.Diagnostics;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Threading.Channels;
using Microsoft.AspNetCore.Http;
using Swim.Node.Http;
using Swim.Node.Web.Screens;

namespace Swim.Node.Web;

/// <summary>
/// Keeps open dashboard pages up to date. For each page, it renders the HTML again periodically, and sends it as a server-sent event if it
/// has changed.
/// </summary>
internal sealed class LivePages
{
    private const int OpenMax = 100;
    private const int ComeBackMs = 10_000;

    // The delay after a render is a multiple of the render's duration, so that a large page can't keep the node busy. The multiple is
    // higher if the page hadn't changed.
    private const int RestFactor = 20, IdleRestFactor = 100;

    private static readonly TimeSpan RestMin = TimeSpan.FromSeconds(1), RestMax = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(15);

    // The browser reconnects when a stream ends, which makes a hosting application authorize the user again.
    private static readonly TimeSpan Life = TimeSpan.FromMinutes(5);

    // Relaxed escaping is safe, because the browser parses the event's data as JSON and not as markup.
    private static readonly JsonSerializerOptions Json = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private int _open;

    public async Task FollowAsync(HttpContext http, Visitor visitor, PageAddress address)
    {
        var stream = new EventStream(http.Response, KeepAlive);
        try
        {
            if (Interlocked.Increment(ref _open) <= OpenMax) await TellAsync(http, stream, visitor, address).ConfigureAwait(false);
            else await stream.PutOffAsync(Full(), http.RequestAborted).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _open);
        }
    }

    /// <summary>Tells an open page that the user is no longer logged in.</summary>
    public static Task EndAsync(HttpContext http) =>
        ProtoJson.WriteAsync(http, EventStream.ContentType, new ServerEvent("ended", "", "{}").Text);

    private static Problem Full() => new(
        StatusCodes.Status429TooManyRequests,
        new V1.Error { Code = "BUSY", Message = $"{OpenMax} pages are open here.", Retryable = true, RetryAfterMs = ComeBackMs });

    private static async Task TellAsync(HttpContext http, EventStream stream, Visitor visitor, PageAddress address)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, visitor.Ending);
        var events = Channel.CreateBounded<ServerEvent>(1);
        var making = MakeAsync(http.Request, visitor, address, events.Writer, end.Token);
        try
        {
            await stream.TellAsync(events.Reader, http.RequestAborted).ConfigureAwait(false);
        }
        finally
        {
            await end.CancelAsync().ConfigureAwait(false);
            await making.ConfigureAwait(false);
        }
    }

    private static async Task MakeAsync(
        HttpRequest request, Visitor visitor, PageAddress address, ChannelWriter<ServerEvent> events, CancellationToken end)
    {
        var (opened, sent) = (Stopwatch.GetTimestamp(), "");
        try
        {
            while (Stopwatch.GetElapsedTime(opened) < Life)
            {
                var begun = Stopwatch.GetTimestamp();
                var visit = await Visit.BeginAsync(request, visitor, address).ConfigureAwait(false);
                var screen = await Screen.LoadAsync(visit).ConfigureAwait(false);
                var html = await new Page(screen, visit).RenderAsync(request).ConfigureAwait(false);
                var rest = Stopwatch.GetElapsedTime(begun) * (html == sent ? IdleRestFactor : RestFactor);
                end.ThrowIfCancellationRequested();
                if (html != sent) await events.WriteAsync(new("page", "", JsonSerializer.Serialize(html, Json)), end).ConfigureAwait(false);
                sent = html;
                await Task.Delay(new TimeSpan(Math.Clamp(rest.Ticks, RestMin.Ticks, RestMax.Ticks)), end).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // The browser has disconnected, or the server is stopping.
        }
        finally
        {
            events.Complete();
        }
    }
}
