using Grpc.Net.Client;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Tests.Hosting;

[Trait("Needs", "Linux")]
[Trait("Speed", "Slow")]
public sealed class LoweredMemoryTests
{
    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_node_whose_work_no_longer_fits_says_so_and_has_all_of_it_with_more_memory()
    {
        const int Count = 800;
        using var node = new LimitedNode();
        await node.StartAsync();
        using var channel = GrpcChannel.ForAddress($"http://{node.Address}");
        var grpc = new V1.Workflows.WorkflowsClient(channel);
        var request = new SubmitWorkflowRequest
        {
            Document = "tasks: [{ id: a, wait_for: { delay: 1h } }]",
            InputJson = $$"""{"text":"{{new string('x', 50_000)}}"}""",
        };
        for (var stored = 0; stored < Count; stored++) await grpc.SubmitWorkflowAsync(request);

        var (exitCode, errors) = await node.FailToStartAsync(heapBytes: 32 << 20);
        await node.StartAsync();

        Assert.Contains("does not fit into the memory of this process", errors, StringComparison.Ordinal);
        Assert.Equal(1, exitCode);
        Assert.Equal(Count, (await node.Client.ListAsync(new() { PageSize = 1_000 })).Workflows.Count);
    }
}
