using System.Net;
using System.Net.Http.Json;
using Swim.Client;

namespace Swim.Hangfire.Tests.Security;

public sealed class SingleInstanceTests
{
    private const string Document = "tasks: [{ id: swim-job, tool: 'hangfire.default:job' }]";

    [Fact]
    public async Task The_node_requires_a_token_on_its_ports_without_any_setting()
    {
        await using var host = await TestHost.NodeAsync();
        using var client = host.Connect(null);
        using var http = new HttpClient();

        var overGrpc = await Assert.ThrowsAsync<SwimException>(() => client.StartAsync(Document));
        using var overHttp = await http.PostAsJsonAsync($"http://127.0.0.1:{host.Node().HttpPort}/v1/workflows", new { Document });

        Assert.Equal(Grpc.Core.StatusCode.Unauthenticated, overGrpc.Status);
        Assert.Equal(HttpStatusCode.Forbidden, overHttp.StatusCode);
        Assert.Empty((await host.Swim.ListAsync(new())).Workflows);
        Assert.False(File.Exists(Path.Combine(host.DataDirectory, "audit.jsonl")));
    }
}
