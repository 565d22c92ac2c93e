using System.Buffers.Text;
using System.Net;
using System.Numerics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Node.Sealing;

namespace Swim.Node.Trust;

/// <summary>
/// What one key of the cluster stands for: a root that signs certificates, and keys that sign tokens. Whoever has the 32 bytes derives
/// the same ones, at any time and without asking anybody.
/// </summary>
internal sealed class Authority
{
    /// <summary>A certificate holds so long before and after it was made: a clock that is hours off must get in to be told so.</summary>
    public static readonly TimeSpan CertificateLife = TimeSpan.FromDays(1);

    private static readonly BigInteger CurveOrder =
        Number(Convert.FromHexString("FFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551"));
    private readonly X509SignatureGenerator _signer;
    private readonly byte[] _joinKey, _userKey;

    public Authority(EncryptionKey key)
    {
        Key = key;
        (_joinKey, _userKey) = (Derive($"swim token 1 {ClusterToken.Join}", 32), Derive($"swim token 1 {ClusterToken.User}", 32));
        _signer = X509SignatureGenerator.CreateForECDsa(RootKey());
        Pin = NodeProof.PinOf(_signer.PublicKey);
        Root = MakeRoot();
    }

    public EncryptionKey Key { get; }

    public string Pin { get; }

    /// <summary>Its bytes differ each time, since ECDSA signs with chance: compare pins.</summary>
    public X509Certificate2 Root { get; }

    /// <summary>The roots as a file for other TLS clients.</summary>
    public static string PemOf(IEnumerable<Authority> all) =>
        string.Concat(all.Select(static one => one.Root.ExportCertificatePem() + "\n"));

    public string Sign(ClusterToken token) => (token with { Key = Key.Fingerprint, Pin = Pin }).Sign(KeyFor(token));

    public bool HasSigned(ClusterToken token) => token.IsSignedWith(KeyFor(token));

    /// <summary>A certificate with a new private key, which is in memory only.</summary>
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
                // As a server and as a client.
                new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1"), new Oid("1.3.6.1.5.5.7.3.2")], critical: false),
                X509AuthorityKeyIdentifierExtension.CreateFromCertificate(Root, includeKeyIdentifier: true, includeIssuerAndSerial: false),
            },
        };
        using var bare = request.Create(Root.SubjectName, _signer, now - CertificateLife, now + CertificateLife, NewSerial());
        return bare.CopyWithPrivateKey(key);
    }

    private X509Extension NamesOf(NodeId node, IEnumerable<string> hosts)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddUri(new Uri(NodeProof.NodeUri + node));
        names.AddUri(new Uri(NodeProof.RootUri + Base64Url.EncodeToString(Root.RawData)));
        foreach (var host in hosts)
        {
            if (IPAddress.TryParse(host, out var address)) names.AddIpAddress(address);
            else names.AddDnsName(host);
        }

        return names.Build();
    }

    private X509Certificate2 MakeRoot()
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

    // 48 bytes for a number of 32, so that none is likelier than another (FIPS 186-5, A.2.1).
    private ECDsa RootKey()
    {
        var number = ((Number(Derive("swim ca 1", 48)) % (CurveOrder - 1)) + 1).ToByteArray(isUnsigned: true, isBigEndian: true);
        return ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = [.. new byte[32 - number.Length], .. number] });
    }

    private byte[] KeyFor(ClusterToken token) => token.Prefix == ClusterToken.Join ? _joinKey : _userKey;

    private byte[] Derive(string salt, int bytes) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, Key.Secret.ToArray(), bytes, Encoding.ASCII.GetBytes(salt));

    private static BigInteger Number(byte[] bytes) => new(bytes, isUnsigned: true, isBigEndian: true);

    private static byte[] NewSerial() => [1, .. RandomNumberGenerator.GetBytes(15)];
}
