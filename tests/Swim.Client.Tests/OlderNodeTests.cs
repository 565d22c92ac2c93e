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

        var results = (await Assert.ThrowsAsync<SwimBatchException>(() => batch.SubmitAsync())).Results;
        await Assert.ThrowsAsync<SwimBatchException>(() => batch.SubmitAsync());

        Assert.Equal([true, false, true], results.Select(static result => result.IsStored));
        Assert.Equal([2, 2, 2], node.Answers.Submitted.CountBy(static request => request.IdempotencyKey).Select(static key => key.Value));
    }

    [Fact]
    public async Task What_needs_version_0_5_asks_for_an_upgrade()
    {
        await using var node = await FakeNode.StartAsync();
        node.Answers.Submit = static request => throw FakeNode.Refusal(
            StatusCode.InvalidArgument, "INVALID_ARGUMENT", $"'{request.Format}' is not a format: use 'yaml' or 'json'.");
        using var client = node.Client();
        var ship = Flow.Step<Order, int>("shop:ship");
        var options = new FlowOptions { Headers = new Dictionary<string, string> { ["tenant"] = "a" } };
        var batch = client.NewBatch();
        batch.Enqueue(ship, new Order(7), options);

        SwimException[] refusals =
        [
            await Assert.ThrowsAsync<SwimException>(() => client.StartAsync(ship, new Order(7), options)),
            await Assert.ThrowsAsync<SwimException>(() => client.CancelByKeyAsync("order-7")),
            await Assert.ThrowsAsync<SwimException>(() => client.Workflow(FakeNode.WorkflowId).RunNowAsync()),
            await Assert.ThrowsAsync<SwimException>(() => client.SubmitAsync(new() { Document = "{}", After = FakeNode.WorkflowId })),
            await Assert.ThrowsAsync<SwimBatchException>(() => batch.SubmitAsync()),
        ];

        Assert.All(refusals, static refusal => Assert.Equal(SwimErrorCodes.MemberTooOld, refusal.Code));
        Assert.All(refusals, static refusal => Assert.EndsWith("Upgrade all nodes to 0.5 first.", refusal.Message));
    }

    [Fact]
    public async Task An_entry_of_a_batch_does_not_overtake_one_with_its_key_that_was_turned_away()
    {
        await using var node = await FakeNode.StartAsync();
        var asked = new System.Collections.Concurrent.ConcurrentBag<string>();
        node.Answers.Submit = request =>
        {
            asked.Add(request.Document);
            throw FakeNode.Refusal(StatusCode.ResourceExhausted, "QUEUE_FULL", "The queue is full.", retryable: true);
        };
        using var client = node.Client();
        var batch = client.NewBatch();
        foreach (var document in new[] { "first", "second" })
            batch.Enqueue(new() { Document = document, IdempotencyKey = "k", IfKeyExists = V1.IfKeyExists.Replace });

        var results = (await Assert.ThrowsAsync<SwimBatchException>(() => batch.SubmitAsync())).Results;

        Assert.Equal(["QUEUE_FULL", "QUEUE_FULL"], results.Select(static result => result.Error!.Code));
        Assert.Equal(["first"], asked.Distinct());
    }

    private sealed record Order(int Id);
}
