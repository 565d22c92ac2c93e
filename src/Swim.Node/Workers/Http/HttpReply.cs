using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using Swim.Core.Workflows;
using Swim.Node.Transport;

namespace Swim.Node.Workers.Http;

/// <summary>Converts the HTTP response of <c>http:get</c> or <c>http:post</c> to the result or failure of the attempt.</summary>
internal static class HttpReply
{
    private const int ErrorBodyBytesMax = 1_024;

    /// <summary>
    /// Reads the body, up to its size limit. A status of 400 or more is a failure. <paramref name="isRepeat"/> is true if an earlier
    /// attempt may have sent the same idempotency key.
    /// </summary>
    public static async Task<ToolOutcome> ReadAsync(
        string tool, HttpResponseMessage response, bool isRepeat, CancellationToken cancellation)
    {
        var isFailure = (int)response.StatusCode >= 400;
        var (body, isWhole) =
            await BodyAsync(response, isFailure ? ErrorBodyBytesMax : HttpTool.BodyBytesMax, cancellation).ConfigureAwait(false);
        if (isFailure) return Failed(tool, response, body, isRepeat);
        if (!isWhole) return TooLarge(
            $"{tool}: the body has more than {HttpTool.BodyBytesMax} bytes. Request less, or fetch it with a program that stores it elsewhere.");
        var headers = HeadersOf(response);
        if (headers.Count > HttpTool.ResponseHeadersMax)
            return TooLarge($"{tool}: the response has {headers.Count} headers; the limit is {HttpTool.ResponseHeadersMax}.");
        var result = new JsonObject { ["status"] = (int)response.StatusCode, ["headers"] = headers };
        if (!BodyText.IsUtf8(response.Content.Headers)) return InBase64(result, body, BodyText.Decode(response.Content.Headers, body));
        if (Utf8.IsValid(body)) result["body"] = Encoding.UTF8.GetString(body);
        // The body claims to be UTF-8 but isn't. It gets a different name, so that a task that refers to `body` gets an error.
        else result["body_base64"] = Convert.ToBase64String(body);
        return WithJson(ToolOutcome.Succeeded(result), body);
    }

    private static ToolOutcome InBase64(JsonObject result, byte[] body, string? text)
    {
        result["body"] = Convert.ToBase64String(body);
        if (body.Length > 0) result["body_encoding"] = "base64";
        var outcome = WithJson(ToolOutcome.Succeeded(result), body);
        if (string.IsNullOrEmpty(text)) return outcome;
        if (outcome.Output?["json"] is null) outcome = WithJson(outcome, Encoding.UTF8.GetBytes(text));
        return With(outcome, "body_text", text);
    }

    // The body is parsed as JSON regardless of its Content-Type, because many servers send JSON as plain text.
    private static ToolOutcome WithJson(ToolOutcome outcome, byte[] body) =>
        CanonicalJson.TryRead(body, out var json) ? With(outcome, "json", json) : outcome;

    // Adds a property to the result, unless that would make the result too large or too deeply nested.
    private static ToolOutcome With(ToolOutcome outcome, string name, JsonNode? value)
    {
        if (outcome.Output?.DeepClone() is not JsonObject result) return outcome;
        result[name] = value;
        var extended = ToolOutcome.Succeeded(result);
        return extended.IsSuccess && JsonDocumentReader.Read(extended.OutputJson.Span).Root is not null ? extended : outcome;
    }

    public static ToolOutcome TooLarge(string message) => ToolOutcome.Failed(HttpTool.ResponseTooLarge, message);

    private static ToolOutcome Failed(string tool, HttpResponseMessage response, byte[] body, bool isRepeat)
    {
        var status = (int)response.StatusCode;
        var headers = response.Content.Headers;
        var excerpt = (BodyText.IsUtf8(headers) ? OutputText.Of(body) : BodyText.Decode(headers, body) ?? "").Trim();
        var suffix = excerpt.Length == 0 ? "." : $": {excerpt}";
        var message = string.Create(CultureInfo.InvariantCulture, $"{tool}: the answer was {status} {response.ReasonPhrase}{suffix}");
        var retryAfter = RetryAfter.Of(response);
        // After a repeated key, status 409 means that the request of an earlier attempt is still in progress.
        var retryable = status is 408 or 425 or 429 or >= 500 || (status == 409 && isRepeat) || retryAfter is not null;
        return ToolOutcome.Failed(HttpTool.Status, message, retryable, retryAfter ?? default);
    }

    private static async Task<(byte[] Body, bool IsWhole)> BodyAsync(
        HttpResponseMessage response, int bytesMax, CancellationToken cancellation)
    {
        var stream = await response.Content.ReadAsStreamAsync(cancellation).ConfigureAwait(false);
        var buffer = new byte[bytesMax + 1];
        var length = await stream.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellation).ConfigureAwait(false);
        return (buffer[..Math.Min(length, bytesMax)], length <= bytesMax);
    }

    // Header names are in lowercase, and multiple values are joined with commas. Multiple cookies become an array instead, because their
    // dates contain commas.
    private static JsonObject HeadersOf(HttpResponseMessage response)
    {
        var headers = new SortedDictionary<string, JsonNode>(StringComparer.Ordinal);
        foreach (var (name, values) in response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated))
        {
            headers[name.ToLowerInvariant()] = name.Equals("Set-Cookie", StringComparison.OrdinalIgnoreCase) && values.Count > 1
                ? new JsonArray([.. values.Select(static value => JsonValue.Create(value))])
                : string.Join(", ", values);
        }

        return new JsonObject(headers.Select(static header => KeyValuePair.Create(header.Key, (JsonNode?)header.Value)));
    }
}
