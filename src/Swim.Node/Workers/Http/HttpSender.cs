using System.Net;
using Swim.Client;

namespace Swim.Node.Workers.Http;

/// <summary>
/// Sends a single HTTP request for the HTTP tools, without redirects, cookies, a proxy or this machine's credentials. It resolves the host
/// name once, and connects only to addresses that it has checked, so that a second DNS response can't redirect the connection (DNS
/// rebinding).
/// </summary>
internal sealed class HttpSender : IDisposable
{
    private const int ResponseHeadersKib = 16;

    // The connection timeout for each address of a host except the last, which gets the rest of the task's timeout.
    private static readonly TimeSpan PerAddressTimeout = TimeSpan.FromSeconds(5);
    private readonly HttpAccess _access;
    private readonly Func<string, CancellationToken, Task<IPAddress[]>> _resolve;
    private readonly HttpMessageInvoker _invoker;

    /// <param name="access">The rule that decides which addresses are allowed.</param>
    /// <param name="resolve">Resolves a host name to its addresses.</param>
    public HttpSender(HttpAccess access, Func<string, CancellationToken, Task<IPAddress[]>> resolve)
    {
        (_access, _resolve) = (access, resolve);
        _invoker = new HttpMessageInvoker(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = false,
            ActivityHeadersPropagator = null,
            MaxResponseHeadersLength = ResponseHeadersKib,
            MaxResponseDrainSize = 0,
            // Connections aren't reused. A server may close an idle connection at any time, and the only remedy would be to send the
            // request again.
            PooledConnectionLifetime = TimeSpan.Zero,
            PlaintextStreamFilter = static (context, _) => new(new SingleRequestStream(context.PlaintextStream)),
            ConnectCallback = ConnectAsync,
        });
    }

    /// <summary>Returns the response as soon as its headers have arrived. The caller reads the body.</summary>
    /// <exception cref="HttpRequestException">
    /// The connection failed, or there was no response. The cause may be an <see cref="HttpRefusedException"/>.
    /// </exception>
    public Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellation) =>
        _invoker.SendAsync(request, cancellation);

    public void Dispose() => _invoker.Dispose();

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        var (host, port) = (context.DnsEndPoint.Host, context.DnsEndPoint.Port);
        var resolved = IPAddress.TryParse(host, out var literal) ? [literal] : await _resolve(host, cancellation).ConfigureAwait(false);
        // The error doesn't include the resolved addresses, so that workflow authors can't learn how names resolve inside this network.
        var addresses = resolved.Where(_access.IsAllowed).ToArray();
        if (addresses.Length == 0)
            throw new HttpRefusedException($"this node must not connect to '{host}'. Use a public address, or {_access.Advice}.");
        return await MultiAddressConnector.ConnectAsync(addresses, port, PerAddressTimeout, cancellation).ConfigureAwait(false);
    }
}
