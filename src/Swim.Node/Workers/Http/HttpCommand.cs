using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Workflows;

namespace Swim.Node.Workers.Http;

/// <summary>
/// One validated request of the <c>http:get</c> or <c>http:post</c> tool. It is created from a task's arguments, or from a redirect of an
/// earlier request.
/// </summary>
internal sealed record HttpCommand(
    string Tool, HttpMethod Method, Uri Url, IReadOnlyList<KeyValuePair<string, string>> Headers, byte[]? Body, string BodyType)
{
    public const int UrlCharsMax = 8_192;
    public const int HeadersMax = 64;
    public const int HeaderCharsMax = 8_192;

    // These headers frame the message or control the connection. A task that set them could smuggle a second request.
    private static readonly string[] ReservedHeaders =
        ["host", "content-length", "transfer-encoding", "connection", "keep-alive", "upgrade", "te", "trailer", "expect"];

    private const string IdempotencyKey = "Idempotency-Key";

    // Many servers, including GitHub's API, reject requests without a User-Agent header.
    private static readonly string DefaultUserAgent = $"swim/{typeof(HttpCommand).Assembly.GetName().Version!.ToString(3)}";

    // Only headers that can't contain a secret are kept in a redirect to another origin.
    private static readonly string[] CrossOriginHeaders = ["accept", "accept-language", "content-type", "idempotency-key", "user-agent"];

    /// <summary>
    /// Validates a task's arguments. If they are invalid, returns null and provides a failure that isn't retried. A POST request carries
    /// <paramref name="idempotencyKey"/>, unless the arguments have their own Idempotency-Key header.
    /// </summary>
    public static HttpCommand? Read(string tool, JsonObject arguments, string idempotencyKey, out ToolOutcome failure)
    {
        failure = ToolOutcome.Failed(ToolFailureCode.InvalidArgument, "");
        if (ToolCatalog.Find(tool)!.Prepare(arguments) is { } error) return Reject(error.Message, out failure);
        var text = arguments["url"]!.GetValue<string>();
        if (text.Length > UrlCharsMax || !Uri.TryCreate(text, UriKind.Absolute, out var url) || ValidateUrl(url) is not null)
            return Reject($"{tool}: 'url' must be an http or https address of at most {UrlCharsMax} characters without user and password: correct '{DocumentPath.Shorten(text)}'.", out failure);
        var headers =
            arguments["headers"]?.AsObject().Select(member => KeyValuePair.Create(member.Key, member.Value!.GetValue<string>())).ToList()
                ?? [];
        if (headers.Count > HeadersMax)
            return Reject($"{tool}: {headers.Count} headers; the limit is {HeadersMax}. Send fewer.", out failure);
        foreach (var (name, value) in headers)
            if (ValidateHeader(name, value) is { } problem)
                return Reject($"{tool}: the header '{DocumentPath.Shorten(name)}' {problem}", out failure);
        var method = tool == ToolCatalog.HttpPost ? HttpMethod.Post : HttpMethod.Get;
        if (method == HttpMethod.Post && !headers.Exists(static header => HasName(header, IdempotencyKey)))
            headers.Add(KeyValuePair.Create(IdempotencyKey, idempotencyKey));
        if (!headers.Exists(static header => HasName(header, "User-Agent")))
            headers.Add(KeyValuePair.Create("User-Agent", DefaultUserAgent));
        var (body, type) = BodyOf(arguments);
        return new HttpCommand(tool, method, url, headers, body, type);
    }

    /// <summary>True if the request has an idempotency key, by which the server can recognize a repeat.</summary>
    public bool HasIdempotencyKey => Headers.Any(static header => HasName(header, IdempotencyKey));

    /// <summary>Creates a new request message to send.</summary>
    public HttpRequestMessage ToRequest()
    {
        var request =
            new HttpRequestMessage(Method, Url) { Version = HttpVersion.Version11, VersionPolicy = HttpVersionPolicy.RequestVersionExact };
        if (Body is not null) request.Content = new ByteArrayContent(Body);
        var contentType = Headers.Any(static header => HasName(header, "Content-Type")) ? null : BodyType;
        if (contentType is not null) request.Content?.Headers.TryAddWithoutValidation("Content-Type", contentType);
        foreach (var (name, value) in Headers)
            if (!request.Headers.TryAddWithoutValidation(name, value)) ContentOf(request).Headers.TryAddWithoutValidation(name, value);
        // Without this header, a server may compress the body, and this tool never decompresses it.
        if (!Headers.Any(static header => HasName(header, "Accept-Encoding"))) request.Headers.AcceptEncoding.Add(new("identity"));
        request.Headers.ConnectionClose = true;
        return request;
    }

    /// <summary>
    /// Returns the request that follows a redirect. Status 303, and 301 or 302 after a POST, change it to a GET without a body. Only
    /// headers that can't contain a secret are sent to another origin.
    /// </summary>
    /// <exception cref="HttpRefusedException">The location is missing, isn't an HTTP address, or leads from HTTPS to HTTP.</exception>
    public HttpCommand Redirected(HttpStatusCode status, Uri? location)
    {
        if (location is null || !Uri.TryCreate(Url, location, out var next))
            throw new HttpRefusedException($"a redirect of '{Url.Host}' leads to no address.");
        if (ValidateUrl(next) is { } error) throw new HttpRefusedException($"a redirect of '{Url.Host}' leads to an address that {error}.");
        if (Url.Scheme == Uri.UriSchemeHttps && next.Scheme != Uri.UriSchemeHttps)
            throw new HttpRefusedException($"a redirect of '{Url.Host}' leads from https to http.");
        var sameOrigin = (next.Scheme, next.IdnHost, next.Port) == (Url.Scheme, Url.IdnHost, Url.Port);
        var kept = sameOrigin
            ? Headers
            : [.. Headers.Where(static header => CrossOriginHeaders.Contains(header.Key, StringComparer.OrdinalIgnoreCase))];
        var becomesGet = status == HttpStatusCode.SeeOther
            || (Method == HttpMethod.Post && status is HttpStatusCode.MovedPermanently or HttpStatusCode.Found);
        return becomesGet
            ? this with
            {
                Url = next,
                Method = HttpMethod.Get,
                Body = null,
                Headers = [.. kept.Where(static header => !HasName(header, "Content-Type") && !HasName(header, IdempotencyKey))],
            }
            : this with { Url = next, Headers = kept };
    }

    // .NET stores headers such as Content-Type and Expires on the content, so the request needs a body, even if it is empty.
    private static HttpContent ContentOf(HttpRequestMessage request) => request.Content ??= new ByteArrayContent([]);

    private static bool HasName(KeyValuePair<string, string> header, string name) =>
        header.Key.Equals(name, StringComparison.OrdinalIgnoreCase);

    private static string? ValidateUrl(Uri url) =>
        url.Scheme != Uri.UriSchemeHttp && url.Scheme != Uri.UriSchemeHttps ? "is neither http nor https"
        : url.Host.Length == 0 ? "names no host"
        : url.UserInfo.Length > 0 ? "carries a user or password" : null;

    private static string? ValidateHeader(string name, string value)
    {
        if (name.Length is 0 or > 256
            || !name.All(static c => char.IsAsciiLetterOrDigit(c) || "!#$%&'*+-.^_`|~".Contains(c, StringComparison.Ordinal)))
            return "has a name that HTTP does not allow: correct it.";
        if (ReservedHeaders.Contains(name, StringComparer.OrdinalIgnoreCase)
            || name.StartsWith("proxy-", StringComparison.OrdinalIgnoreCase))
            return "is set by the tool itself: remove it.";
        if (value.Length > HeaderCharsMax) return $"has {value.Length} characters; the limit is {HeaderCharsMax}. Shorten it.";
        return value.All(static c => c is >= ' ' and <= '~' or '\t')
            ? null
            : "has characters other than printable ASCII: remove or encode them.";
    }

    private static (byte[]? Body, string Type) BodyOf(JsonObject arguments)
    {
        if (arguments["body"] is not { } body) return (null, "");
        return body is JsonValue value && value.TryGetValue<string>(out var text)
            ? (Encoding.UTF8.GetBytes(text), "text/plain; charset=utf-8")
            : (CanonicalJson.Write(body), "application/json");
    }

    private static HttpCommand? Reject(string message, out ToolOutcome failure)
    {
        failure = ToolOutcome.Failed(ToolFailureCode.InvalidArgument, message);
        return null;
    }
}
