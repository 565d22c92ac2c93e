using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

public sealed class ProofTests
{
    [Fact]
    public void A_key_gives_the_same_root_and_the_same_token_in_every_version()
    {
        // Computed from docs/internals/protocol.md with other tools.
        Assert.Equal("22f6bd967380a8fe34e047ca01038cbd6f78ff61eb70284681797ce8a5acdc04", First.Pin);
        Assert.EndsWith("fW3Q5-blSpoBinsyePvqgVmf7VU", First.Sign(new ClusterToken(ClusterToken.UserPrefix, 1, DateTimeOffset.UnixEpoch)));
    }

    [Fact]
    public void No_bit_of_a_token_can_be_changed_and_neither_can_its_kind()
    {
        var text = Token("read@a");
        Assert.True(IsAccepted(WithCheck(SignedOf(text))));
        Assert.False(IsAccepted(ClusterToken.JoinPrefix + text[6..]));
        for (var bit = 0; bit < 8 * SignedOf(text).Length; bit++)
        {
            var bytes = SignedOf(text);
            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.False(IsAccepted(WithCheck(bytes)));
        }
    }

    [Fact]
    public void Only_a_certificate_that_the_root_has_signed_names_a_node()
    {
        var now = DateTimeOffset.UtcNow;
        var leaf = First.Issue(new NodeId(7), [], now);
        Assert.Equal(new NodeCertificateCheck($"{new NodeId(7)}", First.Pin, null), NodeCertificateCheck.Validate(leaf, First.Pin.Equals, now.AddHours(23)));
        Assert.All([-25, 25], hours => Assert.Contains("clocks", NodeCertificateCheck.Validate(leaf, First.Pin.Equals, now.AddHours(hours)).Error));
        Assert.All(
            [Forged(), First.Root, Second.Issue(new NodeId(7), [], now), null],
            other => Assert.True(NodeCertificateCheck.Validate(other, First.Pin.Equals, now) is { Node: "", Error: not null }));
    }

    /// <summary>With the issuer and all the names of a true one.</summary>
    internal static X509Certificate2 Forged()
    {
        var (key, now) = (ECDsa.Create(ECCurve.NamedCurves.nistP256), DateTimeOffset.UtcNow);
        var request = new CertificateRequest("CN=forged", key, HashAlgorithmName.SHA256);
        foreach (var extension in First.Issue(new NodeId(7), [], now).Extensions) request.CertificateExtensions.Add(extension);
        var signer = X509SignatureGenerator.CreateForECDsa(key);
        return request.Create(First.Root.SubjectName, signer, now.AddDays(-1), now.AddDays(1), [1]).CopyWithPrivateKey(key);
    }

    internal static byte[] SignedOf(string token) => Base64Url.DecodeFromChars(token.AsSpan(6))[..^4];

    internal static string WithCheck(byte[] signed) => "swimu_" + Base64Url.EncodeToString([.. signed, .. SHA256.HashData(signed)[..4]]);

    internal static bool IsAccepted(string text) => ClusterToken.Read(text) is { } token && First.HasSigned(token);
}
