using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Node.Configuration;
using Swim.Node.Encryption;
using Swim.Node.Trust;

namespace Swim.Conformance.Tests.Nodes;

/// <summary>A random cluster key, with the tokens and certificates that a real node derives from it.</summary>
internal sealed class ClusterKey
{
    private readonly Authority _authority;

    /// <summary>Creates a key that can share a key ring with <paramref name="other"/>, which requires a different one-byte ID.</summary>
    public ClusterKey(ClusterKey? other = null)
    {
        EncryptionKey key;
        do key = new EncryptionKey(RandomNumberGenerator.GetBytes(EncryptionKey.SecretBytes));
        while (key.Id == other?._authority.Key.Id);
        _authority = new Authority(key);
    }

    public string RootPem => Authority.PemOf([_authority]);

    public string NewToken(string addresses = "") => _authority.Sign(
        new ClusterToken(ClusterToken.UserPrefix, ClusterToken.NewId(), DateTimeOffset.UtcNow.AddHours(1))
        {
            Addresses = addresses,
            Name = "conformance",
            Grants = "submit serve=test",
        });

    /// <summary>Returns the certificates of a node that has this primary key, and optionally a second key.</summary>
    public Func<string, SslStreamCertificateContext> Certificates(ClusterKey? second = null)
    {
        var ring = KeyRing.Of(_authority.Key);
        if (second is not null) Assert.Equal(KeyChange.Done, ring.With(second._authority.Key, out ring));
        return new NodeTrust(ring, new NodeId(1), new NodeOptions()).CertificateFor;
    }

    /// <summary>Returns a certificate that has a real node's names and embeds this key's root, but that the root hasn't signed.</summary>
    public Func<string, SslStreamCertificateContext> UnsignedCertificate()
    {
        var real = Certificates()("").TargetCertificate;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(real.SubjectName, key, HashAlgorithmName.SHA256);
        foreach (var extension in real.Extensions) request.CertificateExtensions.Add(extension);
        using var copy = request.Create(real.IssuerName, X509SignatureGenerator.CreateForECDsa(key), real.NotBefore, real.NotAfter, [1]);
        var context = SslStreamCertificateContext.Create(copy.CopyWithPrivateKey(key), null, offline: true);
        return _ => context;
    }
}
