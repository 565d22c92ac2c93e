using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using ModelContextProtocol;
using Swim.Client.Handlers;
using Swim.Core.Workflows;
using Swim.Node.Transport;

namespace Swim.Node.Mcp;

/// <summary>
/// An HTTP handler between the Model Context Protocol (MCP) SDK and a server. It limits the size of responses, and preserves the details of
/// error responses that the SDK would discard.
/// </summary>
internal sealed class McpHttpHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private const string SessionHeader = "Mcp-Session-Id";

    private long _retryAtMs;

    /// <summary>The remaining part of the last delay that the server requested with Retry-After.</summary>
    public TimeSpan RetryAfterRemaining => TimeSpan.FromMilliseconds(Math.Max(0, Volatile.Read(ref _retryAtMs) - Environment.TickCount64));

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        try
        {
            response.Content = await LimitSizeAsync(response.Content, cancellationToken).ConfigureAwait(false);
            if (!response.IsSuccessStatusCode) await ThrowIfRejectedAsync(request, response, cancellationToken).ConfigureAwait(false);
            return response;
        }
        catch
        {
            response.Dispose();
            throw;
        }
    }

    private static async Task<HttpContent> LimitSizeAsync(HttpContent content, CancellationToken cancel)
    {
        if (content.Headers.ContentLength > McpTooLargeException.BytesMax) throw new McpTooLargeException();
        var body = await content.ReadAsStreamAsync(cancel).ConfigureAwait(false);
        var bounded = new StreamContent(new McpBodyStream(body, content.Headers.ContentType?.MediaType == "text/event-stream"));
        foreach (var (name, values) in content.Headers.NonValidated) bounded.Headers.TryAddWithoutValidation(name, values);
        return bounded;
    }

    private static bool IsInvalidParamsError(byte[] body) => CanonicalJson.TryRead(body, out var json)
        && json is JsonObject fields && fields["error"] is JsonObject error && $"{error["code"]}" == $"{(int)McpErrorCode.InvalidParams}";

    // Throws McpRefusal if the response has a Retry-After header or may mean an expired session. The SDK must not see such a 404, because
    // it would abort all other calls too, including calls that could be retried in a new session.
    private async Task ThrowIfRejectedAsync(HttpRequestMessage request, HttpResponseMessage response, CancellationToken cancel)
    {
        var (status, retryAfter) = (response.StatusCode, RetryAfter.Of(response));
        if (retryAfter is { } delay) Volatile.Write(ref _retryAtMs, Environment.TickCount64 + (long)delay.TotalMilliseconds);
        // The specification requires 404 for an unknown session, but its reference server returns 400.
        var mayBeUnknownSession = request.Headers.Contains(SessionHeader) && status is HttpStatusCode.NotFound or HttpStatusCode.BadRequest;
        if (!mayBeUnknownSession && (retryAfter is null || status == HttpStatusCode.BadRequest)) return;
        var body = await response.Content.ReadAsByteArrayAsync(cancel).ConfigureAwait(false);
        if (status == HttpStatusCode.BadRequest && IsInvalidParamsError(body)) return;
        var bodyText = AttemptOutbox.Truncate(Encoding.UTF8.GetString(body));
        throw new McpRefusal(status, $"The server answered {(int)status} {response.ReasonPhrase}. {bodyText}".TrimEnd())
        {
            RetryAfter = retryAfter ?? default,
            MayBeUnknownSession = mayBeUnknownSession,
        };
    }
}
