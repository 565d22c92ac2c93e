using System.Formats.Asn1;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

/// <summary>Damaged copies of all that a node reads before a caller has proved anything. eng/fuzz.sh runs many more.</summary>
[Trait("Speed", "Slow")]
public sealed class StrangerFuzzTests
{
    private static readonly int Rounds = Setting("SWIM_FUZZ_PACKETS", 200_000) / 10, Seed = Setting("SWIM_FUZZ_SEED", 1);
    private readonly Random _random = new(Seed);

    [Fact]
    public void No_text_breaks_the_token_reader_or_makes_it_allocate_much()
    {
        var token = Token("submit@a,b shell:exec serve=p");
        var signed = ProofTests.SignedOf(token);
        Assert.True(ProofTests.IsAccepted(token));
        for (var round = 0; round < Rounds; round++)
        {
            var text = round % 2 == 0 ? ProofTests.WithCheck(Damaged(signed))
                : Encoding.Latin1.GetString(Damaged(Encoding.ASCII.GetBytes(token)));
            var before = GC.GetAllocatedBytesForCurrentThread();
            if (ProofTests.IsAccepted(text)) Assert.Equal(signed, ProofTests.SignedOf(text));
            Grants.Of(ClusterToken.Read(text)?.Grants ?? "");
            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 64 << 10);
        }
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public void No_certificate_breaks_the_check_and_no_changed_one_passes()
    {
        var (whole, judged) = (First.Issue(new NodeId(7), ["localhost"], DateTimeOffset.UtcNow).RawData, 0);
        for (var round = 0; round < Rounds / 20; round++)
        {
            X509Certificate2? leaf = null;
            if (Record.Exception(() => leaf = X509CertificateLoader.LoadCertificate(Damaged(whole))) is CryptographicException) continue;
            var before = GC.GetAllocatedBytesForCurrentThread();
            if (NodeCertificateCheck.Validate(leaf, First.Pin.Equals, DateTimeOffset.UtcNow).Error is null)
                Assert.Equal(Content(whole), Content(leaf!.RawData));
            // The first ones load the machine's certificate stores.
            if (++judged > 50) Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 4 << 20);
            leaf!.Dispose();
        }

        Assert.True(judged > Rounds / 200, $"only {judged} were certificates at all");

        static byte[] Content(byte[] all) => new AsnReader(all, AsnEncodingRules.BER).ReadSequence().ReadEncodedValue().ToArray();
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task No_handshake_and_no_request_of_a_stranger_breaks_a_node()
    {
        await using var cluster = await StartAsync(1);
        var (token, hello, http) = (Second.Sign(Unsigned("admin")), await HelloAsync(), cluster.Http());
        string[] requests =
        [
            $"POST /login HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: {token.Length + 6}\r\n\r\ntoken={token}",
            $"GET /?namespace=a HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nCookie: a=b; __Host-swim={token}\r\n\r\n",
            $"GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nAuthorization: Bearer {token}\r\n\r\n",
        ];
        for (var at = 1; at < 11; at++)
        {
            foreach (var unit in new byte[] { 0, 2 })
                await SendAsync(cluster[0].GrpcPort, [.. hello[..at], unit, .. hello[(at + 1)..]], byTls: false);
        }

        for (var round = 0; round < Rounds / 250; round++)
        {
            await SendAsync(cluster[0].GrpcPort, Damaged(hello), byTls: false);
            await SendAsync(cluster[0].HttpPort, Damaged(Encoding.ASCII.GetBytes(requests[round % 3])), byTls: round % 4 > 0);
            using var health = new HttpRequestMessage(HttpMethod.Post, $"https://{cluster.Address()}/grpc.health.v1.Health/Check");
            (health.Version, health.Content) = (HttpVersion.Version20, new ByteArrayContent(Damaged([0, 0, 0, 0, 4, 10, 2, 65, 66])));
            health.Content.Headers.ContentType = new("application/grpc");
            Assert.Equal(HttpStatusCode.OK, (await http.SendAsync(health)).StatusCode);
            // Below the limit of an address, or nothing would be read.
            await Task.Delay(10);
        }

        Assert.Equal(V1.WorkflowState.Succeeded, (await cluster.Client(Token()).RunAsync(new() { Document = Echo })).State);
        Assert.True(cluster[0].Parts.Counters["denied_token_invalid"] > 0);
        Assert.True(
            cluster.Lines.FirstOrDefault(static line => line.Split(':')[0] is "Error" or "Critical") is var error && error is null, error);
    }

    private static async Task SendAsync(int port, byte[] bytes, bool byTls)
    {
        using var tcp = new TcpClient { NoDelay = true };
        await tcp.ConnectAsync(IPAddress.Loopback, port);
        await using Stream stream = byTls ? new SslStream(tcp.GetStream()) : tcp.GetStream();
        var options = new SslClientAuthenticationOptions { TargetHost = "localhost", CertificateChainPolicy = NodeCertificateCheck.OfflinePolicy() };
        options.CertificateChainPolicy.CustomTrustStore.Add(First.Root);
        if (stream is SslStream secured) await secured.AuthenticateAsClientAsync(options);
        await stream.WriteAsync(bytes);
        // Half a request gets no answer.
        using var late = new CancellationTokenSource(20);
        await Record.ExceptionAsync(() => stream.ReadAsync(new byte[1], late.Token).AsTask());
    }

    private static async Task<byte[]> HelloAsync()
    {
        var sent = new MemoryStream();
        await Assert.ThrowsAsync<HandshakeException>(() => TlsConnector.For(ClusterToken.Read(Token())!).SecureAsync(sent, default));
        return sent.ToArray();
    }

    private byte[] Damaged(byte[] whole)
    {
        var (at, noise) = (_random.Next(whole.Length), new byte[_random.Next(1, 2_000)]);
        _random.NextBytes(noise);
        return _random.Next(8) switch
        {
            0 => whole[..at],
            1 => [.. whole[..at], .. noise, .. whole[at..]],
            2 => [.. whole[..at], .. whole[_random.Next(whole.Length)..]],
            3 or 4 => [.. whole[..at], noise[0], .. whole[(at + 1)..]],
            _ => [.. whole[..at], (byte)(whole[at] ^ (1 << _random.Next(8))), .. whole[(at + 1)..]],
        };
    }

    private static int Setting(string name, int usual) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), out var value) ? value : usual;
}
