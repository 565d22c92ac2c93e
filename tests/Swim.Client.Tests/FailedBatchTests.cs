using Grpc.Core;
using Swim.Client.Tests.Fakes;
using Xunit;

namespace Swim.Client.Tests;

/// <summary>Batches whose call fails as a whole, which it always does on the fake node.</summary>
public sealed class FailedBatchTests
{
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
    public async Task An_entry_of_a_batch_does_not_overtake_one_with_its_key_that_was_turned_away()
    {
        await using var node = await FakeNode.StartAsync();
        var asked = new System.Collections.Concurrent.ConcurrentBag<string>();
        node.Answers.Submit = request =>
        {
            asked.Add(request.Document);
            throw FakeNode.Refusal(StatusCode.ResourceExhausted, "QUEUE_FULL", "The queue is full.", retryable: true);
        };
        using var client = new SwimClient(node.Options() with { RoundsMax = 2 });
        var batch = client.NewBatch();
        foreach (var document in new[] { "first", "second" })
            batch.Enqueue(new() { Document = document, IdempotencyKey = "k", IfKeyExists = V1.IfKeyExists.Replace });

        var results = (await Assert.ThrowsAsync<SwimBatchException>(() => batch.SubmitAsync())).Results;

        Assert.Equal(["QUEUE_FULL", "QUEUE_FULL"], results.Select(static result => result.Error!.Code));
        Assert.Equal(["first"], asked.Distinct());
    }
}
