using System.Text.Json.Nodes;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests;

/// <summary>What an operator says of one node is known on the others.</summary>
public sealed class MetadataTests
{
    [Fact]
    [Trait("Speed", "Long")]
    public async Task Every_node_makes_the_ring_by_the_weights_that_the_members_announce()
    {
        var weight = 1;
        await using var cluster = await TestCluster.StartAsync(3, (node, options) => options with { Weight = node == 2 ? weight : 1 });
        using var client = cluster.Client(0);
        var id = (await client.RunAsync(new SubmitWorkflowRequest { Document = "name: x\ntasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }]" })).WorkflowId;
        var even = (await client.RingAsync()).Fingerprint;
        weight = 2;
        await cluster.StopNodeAsync(2);
        await cluster.StartNodeAsync(2);
        var rings = new List<GetRingResponse>();
        await TestCluster.UntilAsync("all have the new ring", async () =>
        {
            rings.Clear();
            for (var node = 0; node < 3; node++)
            {
                using var other = cluster.Client(node);
                rings.Add(await other.RingAsync());
            }

            return rings.All(ring => ring.Fingerprint == rings[0].Fingerprint && ring.Fingerprint != even);
        });
        var heavy = rings[0].Members.Single(static member => member.Name == "n2");
        Assert.Equal(2, heavy.Weight);
        Assert.InRange(heavy.BucketsFirst, 1_800, 2_253);
        Assert.Equal(WorkflowState.Succeeded, (await client.GetAsync(id)).State);
    }

    [Fact]
    public async Task Tags_of_a_node_are_shown_by_the_others_and_change_with_a_restart()
    {
        var tags = "rack=r7,owner=a=b";
        await using var cluster = await TestCluster.StartAsync(2, (node, options) => options with { Tags = node == 1 ? tags : "" });
        using var client = cluster.Client(0);
        Assert.Equal("owner=a=b,rack=r7", await TagsAsync());
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{cluster[0].HttpPort}") };
        var shown = JsonNode.Parse(await http.GetStringAsync("/v1/cluster/members"))!["members"]!.AsArray().Single(static member => (string?)member!["name"] == "n1");
        Assert.Equal("r7", (string?)shown!["tags"]!["rack"]);
        tags = "rack=r8";
        await cluster.StopNodeAsync(1);
        await cluster.StartNodeAsync(1);
        await TestCluster.UntilAsync("the new tags are known", async () => await TagsAsync() == "rack=r8");

        async Task<string> TagsAsync() =>
            string.Join(',', (await client.MembersAsync()).Members.Single(static member => member.Name == "n1").Tags.OrderBy(static tag => tag.Key, StringComparer.Ordinal).Select(static tag => $"{tag.Key}={tag.Value}"));
    }
}
