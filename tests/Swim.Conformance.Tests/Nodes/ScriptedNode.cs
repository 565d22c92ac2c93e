using System.Net;
using System.Net.Security;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Swim.Conformance.Tests.Nodes;

/// <summary>One address of a <see cref="ScriptedCluster"/>, and the faults that a case gives it.</summary>
internal sealed class ScriptedNode
{
    private ListenOptions? _listener;

    public int Port => _listener!.IPEndPoint!.Port;

    public string Address => $"127.0.0.1:{Port}";

    /// <summary>Gets or sets the function that selects a certificate by server name. Without it, the node starts without TLS.</summary>
    public Func<string, SslStreamCertificateContext>? CertificateFor { get; set; }

    /// <summary>Gets or sets whether the node rejects new calls with <c>UNAVAILABLE</c>.</summary>
    public Func<bool> IsUnavailable { get; set; } = static () => false;

    /// <summary>Gets or sets the only authorization header with which a worker can connect. If it is null, all workers can.</summary>
    public string? OnlyAuthorization { get; set; }

    /// <summary>Gets or sets whether the node keeps its streams open without sending pings.</summary>
    public bool IsSilent { get; set; }

    /// <summary>Gets the TCP connections, including those whose handshake has failed.</summary>
    public Transcript<ConnectionContext> Connections { get; } = new();

    /// <summary>Gets the path of each HTTP request.</summary>
    public Transcript<string> Requests { get; } = new();

    /// <summary>Cuts all connections, as a crash would.</summary>
    public void CutConnections()
    {
        foreach (var connection in Connections.Items) connection.Abort();
    }

    public void Listen(KestrelServerOptions kestrel) => kestrel.Listen(IPAddress.Loopback, 0, listener =>
    {
        (_listener, listener.Protocols) = (listener, HttpProtocols.Http2);
        listener.Use(next => connection =>
        {
            Connections.Add(connection);
            return next(connection);
        });
        if (CertificateFor is not null) listener.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = OptionsFor });
    });

    private ValueTask<SslServerAuthenticationOptions> OptionsFor(TlsHandshakeCallbackContext handshake) => new(
        new SslServerAuthenticationOptions
        {
            ServerCertificateContext = CertificateFor!(handshake.ClientHelloInfo.ServerName),
            AllowTlsResume = false,
        });
}
