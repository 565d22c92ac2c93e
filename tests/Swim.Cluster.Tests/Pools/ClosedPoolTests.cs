using Swim.Cluster.Tests.OwnCode;
using Xunit;

namespace Swim.Cluster.Tests.Pools;

public sealed class ClosedPoolTests : IDisposable
{
    private readonly string _pools = Path.GetTempFileName(), _servers = Path.GetTempFileName();

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task The_workers_and_MCP_servers_that_a_node_starts_serve_it_with_TLS_on()
    {
        await File.WriteAllTextAsync(_pools, $"pools: {{ p: {{ {PoolCluster.Command("worker")} }} }}");
        await File.WriteAllTextAsync(_servers, $"mcpServers: {{ s: {{ {PoolCluster.Command("mcp")} }} }}");
        await using var app = await TestApp.NodeAsync(
            static _ => { }, null, "Swim:Node:Tls=on", $"Swim:Node:Pools={_pools}", $"Swim:Node:McpServers={_servers}");
        await TestCluster.UntilAsync(
            "both serve", async () => (await app.Client.WorkersAsync()).Groups.Count(static one => one.Slots > 0) == 2);

        Assert.Equal("on", (await app.Client.StatusAsync()).Tls);
        Assert.Equal(V1.TaskState.Succeeded, (await app.RunAsync("p:id")).State);
    }

    public void Dispose() => Array.ForEach([_pools, _servers], File.Delete);
}
