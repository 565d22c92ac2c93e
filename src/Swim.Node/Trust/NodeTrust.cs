using System.Net;
using System.Net.NetworkInformation;
using System.Net.Security;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Node.Configuration;
using Swim.Node.Platform;
using Swim.Node.Sealing;

namespace Swim.Node.Trust;

/// <summary>What a node proves itself with, and whom it believes. Never changed: a renewal or a change of keys makes another.</summary>
internal sealed class NodeTrust
{
    private readonly Dictionary<string, SslStreamCertificateContext> _certificates;

    public NodeTrust(KeyRing ring, NodeId self, NodeOptions options)
    {
        (Ring, Made) = (ring, options.Clock.GetUtcNow());
        Authorities = [.. ring.Keys.Select(static key => new Authority(key))];
        var hosts = HostsOf(options).ToList();
        _certificates = Authorities.ToDictionary(
            static one => TlsDial.ServerNameOf(one.Key.Fingerprint),
            one => SslStreamCertificateContext.Create(HostPlatform.Current.ForHandshakes(one.Issue(self, hosts, Made)), null, offline: true));
    }

    public KeyRing Ring { get; }

    public DateTimeOffset Made { get; }

    /// <summary>One for each key; all are believed.</summary>
    public IReadOnlyList<Authority> Authorities { get; }

    /// <summary>The one that signs.</summary>
    public Authority Primary => Authorities[0];

    /// <summary>Of the primary key.</summary>
    public SslStreamCertificateContext Certificate => _certificates[TlsDial.ServerNameOf(Primary.Key.Fingerprint)];

    /// <summary>Of the key that a client asks for, so that the tokens of every key work while keys change.</summary>
    public SslStreamCertificateContext CertificateFor(string? serverName) => _certificates.GetValueOrDefault(serverName ?? "", Certificate);

    public bool Trusts(string pin) => Find(pin) is not null;

    public Authority? Find(string pin) => Authorities.FirstOrDefault(one => one.Pin == pin);

    /// <summary>Also when the clock was set back.</summary>
    public bool IsDue(DateTimeOffset now) => (now - Made).Duration() >= Authority.CertificateLife / 3;

    /// <summary>Takes its keys out of the system's store, where they had to be put. No handshake can use them after that.</summary>
    public void Discard()
    {
        foreach (var context in _certificates.Values) HostPlatform.Current.Discard(context.TargetCertificate);
    }

    // For clients that check names; ours do not.
    private static IEnumerable<string> HostsOf(NodeOptions options) => NetworkInterface.GetAllNetworkInterfaces()
        .SelectMany(static port => port.GetIPProperties().UnicastAddresses).Select(static unicast => unicast.Address.ToString())
        .Concat([Advertised.HostOf(options), Dns.GetHostName(), "localhost", "127.0.0.1", "::1", .. options.HttpHosts])
        .Concat(new NamespaceRules(options.HttpNamespace).Hosts)
        .Where(static host => HostPort.IsHost(host.StartsWith("*.", StringComparison.Ordinal) ? host[2..] : host)).Distinct();
}
