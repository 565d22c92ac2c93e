using System.Net;

namespace Swim.Client.Security;

/// <summary>
/// Sends HTTP requests to one node over TLS if the node supports it, and otherwise in clear text and without the token. The CLI needs this
/// while a cluster migrates to TLS. Each new connection detects the mode, because a node changes it when it restarts.
/// </summary>
internal sealed class TlsOrClearHandler : HttpMessageHandler
{
    private readonly HttpMessageInvoker _tls, _clear;
    private readonly Action _onClearText;
    private volatile bool _isClear;

    public TlsOrClearHandler(SocketsHttpHandler tls, SocketsHttpHandler clear, Action onClearText)
    {
        clear.ConnectCallback = (context, cancel) => ConnectClearAsync(context.DnsEndPoint, cancel);
        (_tls, _clear, _onClearText) = (new(tls), new(clear), onClearText);
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var (wasClear, token) = (_isClear, request.Headers.Authorization);
        try
        {
            return await SendInModeAsync(wasClear).ConfigureAwait(false);
        }
        catch (HttpRequestException exception)
            when (exception.InnerException is HasTlsException or HandshakeException { HasCertificate: false })
        {
            // Retry in the other mode. No connection was opened, so no part of the request has been sent.
            return await SendInModeAsync(_isClear = !wasClear).ConfigureAwait(false);
        }

        Task<HttpResponseMessage> SendInModeAsync(bool isClear)
        {
            request.Headers.Authorization = isClear ? null : token;
            return (isClear ? _clear : _tls).SendAsync(request, cancellationToken);
        }
    }

    protected override void Dispose(bool disposing)
    {
        _tls.Dispose();
        _clear.Dispose();
        base.Dispose(disposing);
    }

    private async ValueTask<Stream> ConnectClearAsync(DnsEndPoint target, CancellationToken cancel)
    {
        if (await TlsConnector.HasTlsAsync(target, cancel).ConfigureAwait(false)) throw new HasTlsException();
        var connection = await TlsConnector.ConnectTcpAsync(target, cancel).ConfigureAwait(false);
        _onClearText();
        return connection;
    }

    private sealed class HasTlsException : IOException;
}
