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
    private const int StreamsMax = 100;
    private const int RetryAfterMs = 10_000;

    // The delay after a render is a multiple of the render's duration, so that a large page can't keep the node busy. The multiple is
    // higher if the page hadn't changed.
    private const int DelayFactor = 20, UnchangedDelayFactor = 100;

    private static readonly TimeSpan DelayMin = TimeSpan.FromSeconds(1), DelayMax = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(15);

    // The browser reconnects when a stream ends, which makes a hosting application authorize the user again. That is the only way to learn
    // that the user has logged out of the application.
    private static readonly TimeSpan StreamLifetime = TimeSpan.FromMinutes(5), LoggedInStreamLifetime = TimeSpan.FromSeconds(10);

    // Relaxed escaping is safe, because the browser parses the event's data as JSON and not as markup.
    private static readonly JsonSerializerOptions Json = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly OpenSearches _searches = new(StreamsMax);
    private int _streamCount;

    public async Task FollowAsync(HttpContext http, Visitor visitor, PageAddress address)
    {
        var stream = new EventStream(http.Response, KeepAlive);
        try
        {
            if (Interlocked.Increment(ref _streamCount) <= StreamsMax)
                await StreamAsync(http, stream, visitor, address).ConfigureAwait(false);
            else await stream.RequestReconnectAsync(BusyProblem(), http.RequestAborted).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _streamCount);
        }
    }

    /// <summary>Tells an open page that the user is no longer logged in.</summary>
    public static Task SendSessionEndedAsync(HttpContext http) =>
        ProtoJson.WriteAsync(http, EventStream.ContentType, new ServerEvent("ended", "", "{}").Text);

    private static Problem BusyProblem() => new(
        StatusCodes.Status429TooManyRequests,
        new V1.Error { Code = "BUSY", Message = $"{StreamsMax} pages are open here.", Retryable = true, RetryAfterMs = RetryAfterMs });

    private async Task StreamAsync(HttpContext http, EventStream stream, Visitor visitor, PageAddress address)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, visitor.Stopping);
        var events = Channel.CreateBounded<ServerEvent>(1);
        var rendering = RenderLoopAsync(http.Request, visitor, address, events.Writer, stop.Token);
        try
        {
            await stream.WriteAllAsync(events.Reader, http.RequestAborted).ConfigureAwait(false);
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await rendering.ConfigureAwait(false);
        }
    }

    private async Task RenderLoopAsync(
        HttpRequest request, Visitor visitor, PageAddress address, ChannelWriter<ServerEvent> events, CancellationToken stop)
    {
        var (openedAt, lastHtml, isSearching) = (Stopwatch.GetTimestamp(), "", false);
        var isLoggedIn = request.HttpContext.User.Identities.Any(static identity => identity.IsAuthenticated);
        var (eventId, search) = _searches.Resume(request.Headers["Last-Event-ID"].ToString(), address);
        try
        {
            while (Stopwatch.GetElapsedTime(openedAt) < (isLoggedIn ? LoggedInStreamLifetime : StreamLifetime) || isSearching)
            {
                var renderStartedAt = Stopwatch.GetTimestamp();
                var visit = await Visit.BeginAsync(request, visitor, address).ConfigureAwait(false);
                visit.Search = search;
                var screen = await Screen.LoadAsync(visit).ConfigureAwait(false);
                var html = await new Page(screen, visit).RenderAsync(request).ConfigureAwait(false);
                var delay = Stopwatch.GetElapsedTime(renderStartedAt) * (html == lastHtml ? UnchangedDelayFactor : DelayFactor);
                stop.ThrowIfCancellationRequested();
                if (html != lastHtml)
                    await events.WriteAsync(new("page", eventId, JsonSerializer.Serialize(html, Json)), stop).ConfigureAwait(false);
                lastHtml = html;

                // A search that the user is waiting for advances only during a render.
                isSearching = screen is RunsScreen { Unfinished: not null };
                if (isSearching) continue;
                await Task.Delay(new TimeSpan(Math.Clamp(delay.Ticks, DelayMin.Ticks, DelayMax.Ticks)), stop).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The browser has disconnected, or the server is stopping.
        }
        finally
        {
            events.Complete();
        }
    }
}
