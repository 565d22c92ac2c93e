using System.Diagnostics;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Threading.Channels;
using Microsoft.AspNetCore.Http;
using Swim.Node.Http;
using Swim.Node.Web.Screens;

namespace Swim.Node.Web;

/// <summary>Keeps open pages current: makes each one again and again, and sends it as an event where it has changed.</summary>
internal sealed class LivePages
{
    private const int OpenMax = 100;
    private const int ComeBackMs = 10_000;

    // A page rests so many times as long as it took, so a large one cannot keep the node busy. Longer if it was made in vain.
    private const int RestFactor = 20, IdleRestFactor = 100;

    private static readonly TimeSpan RestMin = TimeSpan.FromSeconds(1), RestMax = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(15);

    // The browser then asks again, and an application decides anew whether it may.
    private static readonly TimeSpan Life = TimeSpan.FromMinutes(5);

    // The data of an event is never read as markup.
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

    /// <summary>Tells an open page that its login has ended.</summary>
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
            // The visitor has gone, or the server stops.
        }
        finally
        {
            events.Complete();
        }
    }
}
