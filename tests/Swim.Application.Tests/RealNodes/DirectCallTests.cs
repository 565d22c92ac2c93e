using Grpc.Core;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node.Api.Local;
using Swim.Node.Embedding;

namespace Swim.Application.Tests.RealNodes;

/// <summary>The calls that take the shortest way into the application's node end as any other call does.</summary>
[Trait("Speed", "Slow")]
public sealed class DirectCallTests
{
    private const string Waiting = "tasks: [{ id: a, wait_for: { delay: 1d } }]";

    [Fact]
    public async Task A_wait_ends_with_its_deadline_and_when_the_node_stops()
    {
        await using var app = await TestApp.NodeAsync(static _ => { });
        using var stopping = new CancellationTokenSource();
        var node = await app.Web.Services.GetRequiredService<EmbeddedNode>().Parts with { Stopping = stopping.Token };
        Assert.True(node.HasJoined);
        var ended = new List<string>();
        var client = new V1.Workflows.WorkflowsClient(new LocalInvoker(node, default) { OnCallFinished = (_, status) => ended.Add(status) });
        var stored = await client.SubmitWorkflowAsync(new() { Document = Waiting });
        var wait = new V1.GetWorkflowRequest { WorkflowId = stored.WorkflowId, WaitMs = 30_000 };

        await Assert.ThrowsAsync<RpcException>(() => client.GetWorkflowAsync(wait, deadline: Soon()).ResponseAsync);
        await Assert.ThrowsAsync<RpcException>(
            () => client.SubmitWorkflowAsync(new() { Document = Waiting, WaitMs = 30_000 }, deadline: Soon()).ResponseAsync);
        using var open = client.GetWorkflowAsync(wait);
        await stopping.CancelAsync();

        Assert.Contains("is stopping", (await Assert.ThrowsAsync<RpcException>(() => open.ResponseAsync)).Message);
        Assert.Equal(["OK", "DeadlineExceeded", "DeadlineExceeded", "Unavailable"], ended);

        static DateTime Soon() => DateTime.UtcNow.AddMilliseconds(100);
    }

    [Fact]
    public async Task Half_of_a_surrogate_pair_arrives_as_it_would_over_the_network()
    {
        await using var app = await TestApp.NodeAsync(static _ => { });

        // The client's own methods reject such a key.
        var request = new V1.SubmitWorkflowRequest { Document = Waiting, IdempotencyKey = "a\uD800" };
        var half = await app.Client.Caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).SubmitWorkflowAsync(request, call), TimeSpan.Zero, default);
        var replaced = await app.Client.SubmitAsync(new() { Document = Waiting, IdempotencyKey = "a\uFFFD" });

        Assert.Equal((half.WorkflowId, true), (replaced.WorkflowId, replaced.Existing));
    }
}
