using System.Diagnostics;
using System.Net;
using System.Net.Security;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Node.Configuration;
using Swim.Node.Encryption;
using Swim.Node.Observability;

namespace Swim.Node.Trust;

/// <summary>A connection feature that marks a connection as using TLS, and holds the result of its handshake.</summary>
internal sealed class TlsLink
{
    /// <summary>The caller's certificate, as validated during the handshake. It is null if the caller presented none.</summary>
    public NodeCertificateCheck? Proof { get; set; }
}

/// <summary>
/// Performs a node's TLS handshakes, as a server and as a client, with its current certificates. It renews the certificates periodically,
/// and when the cluster keys change.
/// </summary>
internal sealed class NodeTls(NodeOptions options, NodeId self, KeyRing keys, SecurityLog log)
{
    // Replaced certificates are kept this long, because a handshake that started before a renewal still signs with the old key.
    private static readonly TimeSpan ReplacedRetention = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Queue<(NodeTrust Trust, long Timestamp)> _replaced = [];
    private volatile NodeTrust _trust = new(keys, self, options);
    private volatile UntrustedPeer? _untrustedPeer;

    /// <summary>Raised after the certificates have been replaced. It is never raised concurrently.</summary>
    public event Action? Renewed;

    public NodeTrust Trust => _trust;

    /// <summary>A node whose certificate was rejected when this node last connected to it, or null if none is known.</summary>
    public UntrustedPeer? UntrustedPeer => _untrustedPeer;

    public void OnKeysChanged(KeyRing ring)
    {
        lock (_lock)
        {
            var next = new NodeTrust(ring, self, options);
            _replaced.Enqueue((_trust, Stopwatch.GetTimestamp()));
            _trust = next;
            Renewed?.Invoke();
        }
    }

    public void RenewIfDue()
    {
        lock (_lock)
        {
            if (_trust.IsRenewalDue(options.Clock.GetUtcNow())) OnKeysChanged(_trust.Ring);
            while (_replaced.TryPeek(out var oldest) && Stopwatch.GetElapsedTime(oldest.Timestamp) >= ReplacedRetention)
                _replaced.Dequeue().Trust.Discard();
        }
    }

    /// <summary>Removes the node's private keys from the operating system's key store. Call this when the node stops.</summary>
    public void Discard()
    {
        lock (_lock)
        {
            while (_replaced.TryDequeue(out var replaced)) replaced.Trust.Discard();
            _trust.Discard();
        }
    }

    /// <summary>Connects to another node. It falls back to plaintext only if TLS is merely offered, and the handshake fails.</summary>
    public async ValueTask<Stream> ConnectAsync(DnsEndPoint target, CancellationToken cancel)
    {
        var trust = _trust;
        var dial = new TlsConnector(trust.Primary.Key.Fingerprint, trust.Trusts, options.Clock.GetUtcNow())
        {
            ClientCertificate = trust.Certificate,
        };
        var address = $"{new HostPort(target.Host, target.Port)}";
        UntrustedPeer? untrusted = null;
        try
        {
            return await dial.ConnectAsync(target, cancel).ConfigureAwait(false);
        }
        catch (HandshakeException failure)
        {
            untrusted = UntrustedPeer.Of(address, failure);
            if (failure.HasCertificate || options.Tls == TlsMode.On) log.NoTrust(address, failure.Message);
            if (options.Tls == TlsMode.On) throw;
            return await TlsConnector.ConnectTcpAsync(target, cancel).ConfigureAwait(false);
        }
        finally
        {
            // The first such node is kept while it stays untrusted, so that messages about it don't change with every connection.
            Interlocked.CompareExchange(ref _untrustedPeer, untrusted, _untrustedPeer is { } kept && kept.Address == address ? kept : null);
        }
    }

    /// <summary>
    /// Returns the options for an incoming handshake. A client certificate is requested but not required, because only nodes have one.
    /// </summary>
    public SslServerAuthenticationOptions CreateServerOptions(TlsHandshakeCallbackContext hello, bool asksForCertificate)
    {
        var (trust, link) = (_trust, new TlsLink());
        hello.Connection.Features.Set(link);
        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = trust.CertificateFor(hello.ClientHelloInfo.ServerName),
            ClientCertificateRequired = asksForCertificate,
            CertificateChainPolicy = NodeCertificateCheck.OfflinePolicy(),
            AllowTlsResume = false,
#pragma warning disable CA5359 // TLS 1.3 cannot tell a caller why it is refused. So the handshake passes, and the gate refuses its calls.
            RemoteCertificateValidationCallback = (_, leaf, _, _) =>
            {
                link.Proof = leaf is null ? null : NodeCertificateCheck.Validate(leaf, trust.Trusts, options.Clock.GetUtcNow());
                if (link.Proof is { Node: not "", Error: { } problem })
                    log.NoTrust($"node {link.Proof.Node}", $"its certificate {problem}");
                return true;
            },
#pragma warning restore CA5359
        };
    }
}
