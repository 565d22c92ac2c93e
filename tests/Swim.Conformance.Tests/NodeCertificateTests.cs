using Swim.Client.Security;

namespace Swim.Conformance.Tests;

public sealed class NodeCertificateTests
{
    // grpcio verifies the server name that it sends.
    [Fact]
    public void Each_certificate_of_a_node_is_valid_for_the_server_name_that_selects_it()
    {
        var primary = new ClusterKey();
        var second = new ClusterKey(other: primary);
        var certificateFor = primary.Certificates(second);
        var names = new[] { primary, second }.Select(static key => $"{ClusterToken.Read(key.NewToken())!.Key}.swim.invalid").ToList();
        foreach (var name in names)
        {
            var certificate = certificateFor(name).TargetCertificate;
            Assert.Equal([name, "localhost"], names.Append("localhost").Where(host => certificate.MatchesHostname(host)));
        }
    }
}
