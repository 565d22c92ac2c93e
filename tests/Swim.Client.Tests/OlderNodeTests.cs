using Grpc.Core;
using Swim.Client.Flows;
using Swim.Client.Tests.Fakes;
using Xunit;

namespace Swim.Client.Tests;

/// <summary>Today's client against what a node of 0.3.1 answers.</summary>
public sealed class OlderNodeTests
{
    [Fact]
    public async Task A_key_gives_the_run_that_only_the_text_of_the_refusal_names()
    {
        await using var node = await FakeNode.StartAsync();
        node.Answers.Submit = static _ => throw FakeNode.Refusal(StatusCode.AlreadyExists, "KEY_TAKEN",
            $"Workflow {FakeNode.WorkflowId} already uses this idempotency key with a different document or input. Choose another key.");
        using var client = node.Client();

        var run = await client.StartAsync(Flow.Step<Order, int>("shop:ship"), new Order(7), new() { Name = "hello", Key = "order-7" });

        Assert.Equal((FakeNode.WorkflowId, true), (run.Workflow.Id, run.Workflow.IsExisting));
    }

    private sealed record Order(int Id);
}
