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

    [Fact]
    public async Task A_batch_is_sent_entry_by_entry_with_the_keys_that_it_has()
    {
        await using var node = await FakeNode.StartAsync();
        node.Answers.Submit = static request => request.Document == "bad"
            ? throw FakeNode.Refusal(StatusCode.InvalidArgument, "INVALID_ARGUMENT", "No tasks.")
            : new() { WorkflowId = FakeNode.WorkflowId };
        using var client = node.Client();
        var batch = client.NewBatch();
        foreach (var document in new[] { "good", "bad", "good" }) batch.Enqueue(new() { Document = document });

        var results = await batch.SubmitAsync();
        await batch.SubmitAsync();

        Assert.Equal([true, false, true], results.Select(static result => result.IsStored));
        Assert.Equal([2, 2, 2], node.Answers.Submitted.CountBy(static request => request.IdempotencyKey).Select(static key => key.Value));
    }

    private sealed record Order(int Id);
}
