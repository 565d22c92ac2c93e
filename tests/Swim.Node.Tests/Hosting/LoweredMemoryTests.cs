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

        var (exitCode, errors) = await FailToStartAsync(node);
        await node.StartAsync();

        Assert.Contains("does not fit into the memory of this process", errors, StringComparison.Ordinal);
        Assert.Equal(1, exitCode);
        Assert.Equal(Count, (await node.Client.ListAsync(new() { PageSize = 1_000 })).Workflows.Count);
    }

    // In about one start in twenty, the thread pool allocates at the moment when the heap is full, and .NET aborts the process before the
    // node can report anything. Only that outcome is repeated. The stored work must survive those aborts too.
    private static async Task<(int ExitCode, string Errors)> FailToStartAsync(LimitedNode node)
    {
        const int StartsMax = 6, Aborted = 134;
        for (var start = 1; ; start++)
        {
            var (exitCode, errors) = await node.FailToStartAsync(heapBytes: 32 << 20);
            var wasAbortedByRuntime = exitCode == Aborted && Mentions("OutOfMemoryException") && !Mentions(" at Swim.")
                && !Mentions(" at Program.");
            if (!wasAbortedByRuntime || start == StartsMax) return (exitCode, errors);

            bool Mentions(string text) => errors.Contains(text, StringComparison.Ordinal);
        }
    }
}
