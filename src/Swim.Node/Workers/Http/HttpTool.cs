using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using Swim.Core.Workflows;
using Swim.Node.Transport;

namespace Swim.Node.Workers.Http;

/// <summary>
/// Runs the built-in tools <c>http:get</c> and <c>http:post {url, headers?, body?}</c>, whose result is <c>{status, headers, body}</c>.
/// <see cref="HttpAccess"/> checks the address of the first request and of each redirect. A POST carries the task's idempotency key. The
/// attempt's timeout covers the whole exchange.
/// </summary>
internal sealed class HttpTool(HttpAccess access, Func<string, CancellationToken, Task<IPAddress[]>> resolve) : IDisposable
{
    /// <summary>The maximum size of a response body. A larger body fails the attempt.</summary>
    public const int BodyBytesMax = 1024 * 1024;

    /// <summary>The maximum number of response headers. More headers fail the attempt.</summary>
    public const int ResponseHeadersMax = 100;

    /// <summary>The maximum number of redirects that are followed.</summary>
    public const int RedirectsMax = 5;

    // Error: HTTP_STATUS (tool)
    // Remedy: Correct the request, or add `retry` for transient failures.
    /// <summary>The response status was 400 or higher.</summary>
    public const string Status = "HTTP_STATUS";

    // Error: HTTP_ADDRESS_REFUSED (tool)
    // Remedy: [Allow the address](docs/operations/tls-and-tokens.md#allow-http-tasks-to-reach-private-addresses) on the nodes.
    /// <summary>The address, or a redirect's address, isn't allowed.</summary>
    public const string AddressRefused = "HTTP_ADDRESS_REFUSED";

    // Error: HTTP_UNREACHABLE (tool)
    // Remedy: Check the URL and the network. The server may have processed the request.
    /// <summary>The connection failed or broke.</summary>
    public const string Unreachable = "HTTP_UNREACHABLE";

    // Error: HTTP_RESPONSE_TOO_LARGE (tool)
    // Remedy: Request less data, or download it in a handler.
    /// <summary>The response exceeds 1 MiB or 100 headers.</summary>
    public const string ResponseTooLarge = "HTTP_RESPONSE_TOO_LARGE";

    // Error: HTTP_TOO_MANY_REDIRECTS (tool)
    // Remedy: Use the final URL.
    /// <summary>There were more than five redirects.</summary>
    public const string TooManyRedirects = "HTTP_TOO_MANY_REDIRECTS";

    private readonly HttpSender _sender = new(access, resolve);

    /// <summary>Creates a tool that resolves host names with the machine's DNS resolver.</summary>
    public HttpTool(HttpAccess access)
        : this(access, Dns.GetHostAddressesAsync)
    {
    }

    /// <summary>
    /// Sends the request and reads the response. <paramref name="attempt"/> is the number of the task's attempt, starting at 1.
    /// </summary>
    /// <exception cref="OperationCanceledException">The attempt was cancelled, and the connection has been closed.</exception>
    public async Task<ToolOutcome> RunAsync(
        string tool, JsonObject arguments, string idempotencyKey, int attempt, CancellationToken cancellation)
    {
        if (HttpCommand.Read(tool, arguments, idempotencyKey, out var failure) is not { } command) return failure;
        try
        {
            return await SendWithRedirectsAsync(command, attempt, cancellation).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or HttpRefusedException)
        {
            cancellation.ThrowIfCancellationRequested();
            return OutcomeOf(tool, exception);
        }
    }

    public void Dispose() => _sender.Dispose();

    private static ToolOutcome OutcomeOf(string tool, Exception exception) => (exception.GetBaseException(), exception) switch
    {
        (HttpRefusedException refused, _) => ToolOutcome.Failed(AddressRefused, $"{tool}: {refused.Message}"),
        (_, HttpRequestException { HttpRequestError: HttpRequestError.ConfigurationLimitExceeded }) =>
            HttpReply.TooLarge($"{tool}: the headers of the response are too long."),
        _ => ToolOutcome.Failed(Unreachable, $"{tool}: {CauseText.Of(exception)}", retryable: true),
    };

    private static bool IsRedirect(HttpStatusCode status) => (int)status is 301 or 302 or 303 or 307 or 308;

    private async Task<ToolOutcome> SendWithRedirectsAsync(HttpCommand command, int attempt, CancellationToken cancellation)
    {
        for (var redirects = 0; redirects <= RedirectsMax; redirects++)
        {
            using var request = command.ToRequest();
            using var response = await _sender.SendAsync(request, cancellation).ConfigureAwait(false);
            var isRepeat = attempt > 1 && command.HasIdempotencyKey;
            if (!IsRedirect(response.StatusCode) || !response.Headers.NonValidated.Contains("Location"))
                return await HttpReply.ReadAsync(command.Tool, response, isRepeat, cancellation).ConfigureAwait(false);
            command = command.Redirected(response.StatusCode, response.Headers.Location);
        }
        return ToolOutcome.Failed(TooManyRedirects, string.Create(
            CultureInfo.InvariantCulture, $"{command.Tool}: more than {RedirectsMax} redirects: use the address they lead to."));
    }
}
