using System.Net;
using Swim.Node.Configuration;
using Swim.Node.Tests.Security;
using Xunit;

namespace Swim.Node.Tests.Http;

[Trait("Speed", "Slow")]
public sealed class HostGuardTests
{
    [Theory]
    [InlineData(TlsMode.Off, (int)HttpStatusCode.MisdirectedRequest)]
    [InlineData(TlsMode.Offer, (int)HttpStatusCode.MisdirectedRequest)]
    [InlineData(TlsMode.On, (int)HttpStatusCode.Forbidden)]
    public async Task Without_authentication_only_the_probes_accept_any_host_name(TlsMode tls, int status)
    {
        await using var cluster = await ClosedCluster.StartAsync(1, options => options with { Tls = tls });
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        (http.BaseAddress, http.DefaultRequestHeaders.Host) = (new($"http://127.0.0.1:{cluster[0].HttpPort}"), "pages.example");

        Assert.Equal(status, (int)(await http.GetAsync("/v1/workflows")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/livez")).StatusCode);
    }
}
