using System.Buffers.Text;
using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Swim.Client.Security;

/// <summary>
/// Holds the result of validating a node's TLS certificate. The certificate embeds its root certificate in a subject alternative name,
/// because a handshake doesn't send roots. The other side therefore needs to know only the root's pin, which is the hash of its public key.
/// </summary>
/// <param name="Node">The node's ID, or an empty string unless a trusted root signed the certificate.</param>
/// <param name="Pin">The pin of that root.</param>
/// <param name="Error">The reason why the certificate is rejected, as the end of a sentence, or null if it is accepted.</param>
internal sealed record NodeCertificateCheck(string Node, string Pin, string? Error)
{
    public const string NodeUri = "swim:node:", RootUri = "swim:root:";

    /// <summary>The end of the error for a certificate that has expired or isn't valid yet.</summary>
    public const string WrongClock = "one of the two clocks is wrong";

    /// <summary>The error for a node's certificate that is derived from another cluster key.</summary>
    public const string OtherKey = "is not signed with a known key: it is of another cluster, or keys were changed";

    private const string AlternativeNamesOid = "2.5.29.17";
    private static readonly Asn1Tag UriTag = new(TagClass.ContextSpecific, 6);
    private static readonly NodeCertificateCheck UnknownRoot = new("", "", OtherKey);

    private static readonly NodeCertificateCheck NotANode =
        new("", "", "is not signed with a known key, and is not that of a node. If a proxy ends TLS there, let it pass TCP through");

    /// <summary>
    /// Returns the SHA-256 hash of a root's public key, in hexadecimal. Only the key is hashed, because the root's other bytes differ
    /// between nodes.
    /// </summary>
    public static string PinOf(PublicKey key) => Convert.ToHexStringLower(SHA256.HashData(key.ExportSubjectPublicKeyInfo()));

    /// <summary>Returns a chain policy that trusts no root, and downloads nothing that an untrusted certificate points to.</summary>
    public static X509ChainPolicy OfflinePolicy() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        RevocationMode = X509RevocationMode.NoCheck,
        DisableCertificateDownloads = true,
        // The validity period is checked separately, so that the error can point to the clocks.
        VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid,
    };

    /// <summary>Validates an untrusted certificate. This method never throws.</summary>
    public static NodeCertificateCheck Validate(X509Certificate? presented, Func<string, bool> isTrusted, DateTimeOffset now)
    {
        try
        {
            if (presented is not X509Certificate2 leaf) return UnknownRoot;
            if (!HasRoot(leaf)) return NotANode;
            using var root = RootOf(leaf);
            var pin = PinOf(root.PublicKey);
            return isTrusted(pin) && IsSigned(leaf, root)
                ? new NodeCertificateCheck(NameIn(leaf, NodeUri), pin, CheckValidityPeriod(leaf, now))
                : UnknownRoot;
        }
        catch (Exception exception) when (exception is CryptographicException or AsnContentException or FormatException)
        {
            return UnknownRoot;
        }
    }

    /// <summary>Returns the root that a certificate claims to have, without verifying it.</summary>
    public static X509Certificate2 RootOf(X509Certificate2 leaf) =>
        X509CertificateLoader.LoadCertificate(Base64Url.DecodeFromChars(NameIn(leaf, RootUri)));

    private static bool HasRoot(X509Certificate2 leaf) =>
        leaf.Extensions[AlternativeNamesOid] is not null && FindName(leaf, RootUri) is not null;

    private static bool IsSigned(X509Certificate2 leaf, X509Certificate2 root)
    {
        using var chain = new X509Chain { ChainPolicy = OfflinePolicy() };
        chain.ChainPolicy.CustomTrustStore.Add(root);
        var isSigned = chain.Build(leaf) && chain.ChainElements.Count == 2;
        foreach (var element in chain.ChainElements) element.Certificate.Dispose();
        return isSigned;
    }

    private static string? CheckValidityPeriod(X509Certificate2 leaf, DateTimeOffset now)
    {
        var (from, to) = (leaf.NotBefore.ToUniversalTime(), leaf.NotAfter.ToUniversalTime());
        return now >= from && now <= to ? null : $"holds from {from:u} to {to:u}, but here it is {now:u}: {WrongClock}";
    }

    private static string NameIn(X509Certificate2 leaf, string prefix) =>
        FindName(leaf, prefix) ?? throw new FormatException($"The certificate has no name {prefix}.");

    // The extension is parsed here, because .NET exposes its DNS names and IP addresses, but not its URIs.
    private static string? FindName(X509Certificate2 leaf, string prefix)
    {
        var names = new AsnReader(leaf.Extensions[AlternativeNamesOid]?.RawData, AsnEncodingRules.DER).ReadSequence();
        while (names.HasData)
        {
            if (names.PeekTag() != UriTag) names.ReadEncodedValue();
            else if (names.ReadCharacterString(UniversalTagNumber.IA5String, UriTag) is var uri
                && uri.StartsWith(prefix, StringComparison.Ordinal)) return uri[prefix.Length..];
        }

        return null;
    }
}
