using System.Net;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Swim.Node.Hosting;
using Swim.Node.Observability;
using Swim.Node.Security.Access;
using Swim.Node.Trust;

namespace Swim.Node.Security;

/// <summary>
/// Connection middleware that serves both TLS and plaintext on one port, by checking a connection's first byte. The <c>AccessGate</c> later
/// decides what a plaintext connection may do. This middleware must come after <see cref="ConnectionLimiter"/>, which limits the wait for
/// the first byte.
/// </summary>
internal sealed class TlsPort(Func<NodeSecurity> security, Counters counters)
{
    private const byte HandshakeRecord = 22;
    private ConnectionDelegate _afterTls = null!;

    public void Serve(ListenOptions listen)
    {
        // Only the HTTP/2 port, which peers use, requests a client certificate. On the other port, a browser would show a dialog.
        var isForPeers = listen.Protocols == HttpProtocols.Http2;
        listen.Use(handshake => connection => RouteByFirstByteAsync(connection, handshake));
        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            OnConnection = hello => ValueTask.FromResult(security().Tls.CreateServerOptions(hello, isForPeers)),
            HandshakeTimeout = TimeSpan.FromSeconds(5),
        });

        // This runs after the handshake, or directly for plaintext. It releases the permit that limits concurrent handshakes.
        listen.Use(http => _afterTls = connection =>
        {
            connection.Features.Get<RateLimitLease>()?.Dispose();
            return http(connection);
        });
    }

    private async Task RouteByFirstByteAsync(ConnectionContext connection, ConnectionDelegate handshake)
    {
        var first = (await connection.Transport.Input.ReadAsync().ConfigureAwait(false)).Buffer;
        var isTls = first.FirstSpan is [HandshakeRecord, ..];
        connection.Transport.Input.AdvanceTo(first.Start);
        await (isTls ? HandshakeAsync(connection, handshake) : _afterTls(connection)).ConfigureAwait(false);
    }

    private async Task HandshakeAsync(ConnectionContext connection, ConnectionDelegate handshake)
    {
        using var permit = security().Limits.EnterHandshake(ApiCall.FormatAddress((connection.RemoteEndPoint as IPEndPoint)?.Address));
        connection.Features.Set(permit);
        try
        {
            if (permit.IsAcquired) await handshake(connection).ConfigureAwait(false);
            else counters.Add("handshakes_refused");
        }
        catch (NotSupportedException) when (connection.Features.Get<TlsLink>() is null)
        {
            // If the first record isn't a ClientHello, the framework skips the certificate callback, and then throws because it has no
            // certificate. Anyone could fill the log that way.
            counters.Add("handshakes_malformed");
        }
    }
}
