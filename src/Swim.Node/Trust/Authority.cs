using System.Buffers.Text;
using System.Net;
using System.Numerics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Node.Encryption;

namespace Swim.Node.Trust;

/// <summary>
/// The certificate authority and the token signing keys that are derived from one cluster key. Every node that has the key derives the same
/// ones on its own, so the cluster needs no central authority.
/// </summary>
internal sealed class Authority
{
    /// <summary>
    /// A certificate is valid for this long both before and after its creation. A node whose clock is hours off must be able to connect, so
    /// that it can learn of the problem.
    /// </summary>
    public static readonly TimeSpan CertificateLifetime = TimeSpan.FromDays(1);

    private static readonly BigInteger CurveOrder =
        Number(Convert.FromHexString("FFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551"));
    private readonly X509SignatureGenerator _signer;
    private readonly byte[] _joinKey, _userKey, _sessionKey;

    public Authority(EncryptionKey key)
    {
        Key = key;
        (_joinKey, _userKey) =
            (Derive($"swim token 1 {ClusterToken.JoinPrefix}", 32), Derive($"swim token 1 {ClusterToken.UserPrefix}", 32));
        _sessionKey = Derive($"swim token 1 {ClusterToken.SessionPrefix}", 32);
        _signer = X509SignatureGenerator.CreateForECDsa(RootKey());
        Pin = NodeCertificateCheck.PinOf(_signer.PublicKey);
        Root = CreateRoot();
    }

    public EncryptionKey Key { get; }

    /// <summary>The SHA-256 hash of the root's public key, which identifies this authority.</summary>
    public string Pin { get; }

    /// <summary>
    /// The root certificate. Its bytes differ each time that it is derived, because ECDSA signatures are randomized, so compare pins
    /// instead.
    /// </summary>
    public X509Certificate2 Root { get; }

    /// <summary>Returns the root certificates as a PEM file for other TLS clients.</summary>
    public static string PemOf(IEnumerable<Authority> authorities) =>
        string.Concat(authorities.Select(static authority => authority.Root.ExportCertificatePem() + "\n"));

    public string Sign(ClusterToken token) => (token with { Key = Key.Fingerprint, Pin = Pin }).Sign(KeyFor(token));

    public bool HasSigned(ClusterToken token) => token.IsSignedWith(KeyFor(token));

    /// <summary>Issues a node certificate with a new private key, which exists only in memory.</summary>
    public X509Certificate2 Issue(NodeId node, IEnumerable<string> hosts, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={node}", key, HashAlgorithmName.SHA256)
        {
            CertificateExtensions =
            {
                NamesOf(node, hosts),
                X509BasicConstraintsExtension.CreateForEndEntity(critical: true),
                new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true),
                // Server authentication and client authentication.
                new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1"), new Oid("1.3.6.1.5.5.7.3.2")], critical: false),
                X509AuthorityKeyIdentifierExtension.CreateFromCertificate(Root, includeKeyIdentifier: true, includeIssuerAndSerial: false),
            },
        };
        using var withoutKey = request.Create(Root.SubjectName, _signer, now - CertificateLifetime, now + CertificateLifetime, NewSerial());
        return withoutKey.CopyWithPrivateKey(key);
    }

    private X509Extension NamesOf(NodeId node, IEnumerable<string> hosts)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddUri(new Uri(NodeCertificateCheck.NodeUri + node));
        names.AddUri(new Uri(NodeCertificateCheck.RootUri + Base64Url.EncodeToString(Root.RawData)));
        foreach (var host in hosts)
        {
            if (IPAddress.TryParse(host, out var address)) names.AddIpAddress(address);
            else names.AddDnsName(host);
        }

        return names.Build();
    }

    private X509Certificate2 CreateRoot()
    {
        var request = new CertificateRequest(new X500DistinguishedName($"CN=swim {Pin[..16]}"), _signer.PublicKey, HashAlgorithmName.SHA256)
        {
            CertificateExtensions =
            {
                X509BasicConstraintsExtension.CreateForCertificateAuthority(pathLengthConstraint: 0),
                new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true),
                new X509SubjectKeyIdentifierExtension(_signer.PublicKey, critical: false),
            },
        };
        var from = new DateTimeOffset(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);
        return request.Create(request.SubjectName, _signer, from, from.AddYears(80), NewSerial());
    }

    // The 32-byte private key is reduced from 48 bytes, so that it has no measurable bias (FIPS 186-5, A.2.1).
    private ECDsa RootKey()
    {
        var number = ((Number(Derive("swim ca 1", 48)) % (CurveOrder - 1)) + 1).ToByteArray(isUnsigned: true, isBigEndian: true);
        return ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = [.. new byte[32 - number.Length], .. number] });
    }

    private byte[] KeyFor(ClusterToken token) => token.Prefix switch
    {
        ClusterToken.JoinPrefix => _joinKey,
        ClusterToken.SessionPrefix => _sessionKey,
        _ => _userKey,
    };

    private byte[] Derive(string salt, int bytes) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, Key.Secret.ToArray(), bytes, Encoding.ASCII.GetBytes(salt));

    private static BigInteger Number(byte[] bytes) => new(bytes, isUnsigned: true, isBigEndian: true);

    private static byte[] NewSerial() => [1, .. RandomNumberGenerator.GetBytes(15)];
}
