using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using ModelContextProtocol;
using Swim.Client.Handlers;
using Swim.Core.Workflows.Documents;
using Swim.Node.Transport;

namespace Swim.Node.Mcp;

/// <summary>Stands between the SDK and an HTTP server: bounds what is read, and keeps what a refusal says.</summary>
internal sealed class McpHttpHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private const string SessionHeader = "Mcp-Session-Id";

    private long _pauseEndsMs;

    /// <summary>What is left of the last pause that the server asked for.</summary>
    public TimeSpan Pause => TimeSpan.FromMilliseconds(Math.Max(0, Volatile.Read(ref _pauseEndsMs) - Environment.TickCount64));

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        try
        {
            response.Content = await BoundedAsync(response.Content, cancellationToken).ConfigureAwait(false);
            if (!response.IsSuccessStatusCode) await JudgeAsync(request, response, cancellationToken).ConfigureAwait(false);
            return response;
        }
        catch
        {
            response.Dispose();
            throw;
        }
    }

    private static async Task<HttpContent> BoundedAsync(HttpContent content, CancellationToken cancel)
    {
        if (content.Headers.ContentLength > McpTooLargeException.BytesMax) throw new McpTooLargeException();
        var body = await content.ReadAsStreamAsync(cancel).ConfigureAwait(false);
        var bounded = new StreamContent(new McpBodyStream(body, content.Headers.ContentType?.MediaType == "text/event-stream"));
        foreach (var (name, values) in content.Headers.NonValidated) bounded.Headers.TryAddWithoutValidation(name, values);
        return bounded;
    }

    private static bool IsAboutArguments(byte[] body) => CanonicalJson.TryRead(body, out var answer)
        && answer is JsonObject fields && fields["error"] is JsonObject error && $"{error["code"]}" == $"{(int)McpErrorCode.InvalidParams}";

    // After a 404 the SDK would end all other calls too, even those that the server is about to refuse in the same way.
    private async Task JudgeAsync(HttpRequestMessage request, HttpResponseMessage response, CancellationToken cancel)
    {
        var (status, pause) = (response.StatusCode, RetryAfter.Of(response));
        if (pause is { } asked) Volatile.Write(ref _pauseEndsMs, Environment.TickCount64 + (long)asked.TotalMilliseconds);
        // The specification says 404 for an unknown session, and its reference server 400.
        var doubtsSession = request.Headers.Contains(SessionHeader) && status is HttpStatusCode.NotFound or HttpStatusCode.BadRequest;
        if (!doubtsSession && (pause is null || status == HttpStatusCode.BadRequest)) return;
        var body = await response.Content.ReadAsByteArrayAsync(cancel).ConfigureAwait(false);
        if (status == HttpStatusCode.BadRequest && IsAboutArguments(body)) return;
        var said = AttemptOutbox.Cut(Encoding.UTF8.GetString(body));
        throw new McpRefusal(status, $"The server answered {(int)status} {response.ReasonPhrase}. {said}".TrimEnd())
        {
            RetryAfter = pause ?? default,
            DoubtsSession = doubtsSession,
        };
    }
}
