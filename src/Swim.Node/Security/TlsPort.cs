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
/// Serves TLS and clear text on one port. What clear text is good for is up to the gate. It must come after
/// <see cref="ConnectionPlaces"/>, which bounds the wait for the first byte.
/// </summary>
internal sealed class TlsPort(Func<NodeSecurity> security, Counters counters)
{
    private const byte HandshakeRecord = 22;
    private ConnectionDelegate _http = null!;

    public void Serve(ListenOptions listen)
    {
        // Peers come by HTTP/2. A browser that is asked for a certificate shows a dialog.
        var isForPeers = listen.Protocols == HttpProtocols.Http2;
        listen.Use(handshake => connection => SortAsync(connection, handshake));
        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            OnConnection = hello => ValueTask.FromResult(security().Tls.Answer(hello, isForPeers)),
            HandshakeTimeout = TimeSpan.FromSeconds(5),
        });
        listen.Use(http => _http = connection =>
        {
            connection.Features.Get<RateLimitLease>()?.Dispose();
            return http(connection);
        });
    }

    private async Task SortAsync(ConnectionContext connection, ConnectionDelegate handshake)
    {
        var first = (await connection.Transport.Input.ReadAsync().ConfigureAwait(false)).Buffer;
        var isTls = first.FirstSpan is [HandshakeRecord, ..];
        connection.Transport.Input.AdvanceTo(first.Start);
        await (isTls ? ShakeHandsAsync(connection, handshake) : _http(connection)).ConfigureAwait(false);
    }

    private async Task ShakeHandsAsync(ConnectionContext connection, ConnectionDelegate handshake)
    {
        using var turn = security().Limits.EnterHandshake(ApiCall.TextOf((connection.RemoteEndPoint as IPEndPoint)?.Address));
        connection.Features.Set(turn);
        try
        {
            if (turn.IsAcquired) await handshake(connection).ConfigureAwait(false);
            else counters.Add("handshakes_refused");
        }
        catch (NotSupportedException) when (connection.Features.Get<TlsLink>() is null)
        {
            // For a record that is no hello the framework asks for no certificate, then misses one. Anybody could fill the log with that.
            counters.Add("handshakes_malformed");
        }
    }
}
