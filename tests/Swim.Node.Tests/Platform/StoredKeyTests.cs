using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Node.Encryption;
using Swim.Node.Platform;
using Swim.Node.Trust;
using Xunit;

namespace Swim.Node.Tests.Platform;

public sealed class StoredKeyTests
{
    [Fact]
    public void A_reloaded_certificate_proves_the_same_node_and_signs_for_it()
    {
        var authority = new Authority(EncryptionKey.TryParse(Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)), out _)!);
        var issued = authority.Issue(new NodeId(7), ["localhost"], DateTimeOffset.UtcNow);
        using var shown = X509CertificateLoader.LoadCertificate(issued.RawData);

        using var stored = StoredKey.Reload(issued);

        Assert.Equal(new NodeCertificateCheck($"{new NodeId(7)}", authority.Pin, null), NodeCertificateCheck.Validate(stored, authority.Pin.Equals, DateTimeOffset.UtcNow));
        using var own = stored.GetECDsaPrivateKey()!;
        using var others = shown.GetECDsaPublicKey()!;
        byte[] data = [1];
        Assert.True(others.VerifyData(data, own.SignData(data, HashAlgorithmName.SHA256), HashAlgorithmName.SHA256));
    }
}
