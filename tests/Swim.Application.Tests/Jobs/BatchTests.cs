namespace Swim.Application.Tests.Jobs;

public sealed class BatchTests
{
    [Fact]
    public async Task Each_entry_has_its_own_key_and_its_own_result()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var earlier = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), new() { Key = "order-1" });
        var batch = cluster.Client.NewBatch();
        batch.Enqueue<Mailer>(m => m.Send(1, "de"), new() { Key = "order-1" });
        batch.Enqueue(new V1.SubmitWorkflowRequest { Document = "tasks: []" });
        batch.Enqueue<Mailer>(m => m.Once(), new() { Key = "order-1" });
        batch.Enqueue<Mailer>(m => m.Send(2));
        batch.Enqueue(Flow.Identity<int>(), 7);

        var failure = await Assert.ThrowsAsync<SwimBatchException>(() => batch.SubmitAsync());

        var results = failure.Results;
        Assert.Equal(("INVALID_ARGUMENT", false), (failure.Code, failure.Retryable));
        Assert.StartsWith("The cluster hasn't confirmed 2 of the batch's 5 entries. The entry at index 1 failed", failure.Message);
        Assert.Equal([null, "INVALID_ARGUMENT", "KEY_TAKEN", null, null], results.Select(static result => result.Error?.Code));
        Assert.Equal((earlier.Id, true), (results[0].Workflow!.Id, results[0].Workflow!.IsExisting));
        Assert.Equal(7, await results[4].Workflow!.ResultAsync<int>());
        await results[3].Workflow!.ResultAsync();
        Assert.Equal(["send 1 en", "send 2 en"], journal.Lines.Order());
    }

    [Theory]
    [InlineData(KeyRule.SkipWhileOpen)]
    [InlineData(KeyRule.SkipUntilStarted)]
    public async Task A_skipped_entry_stays_skipped_when_its_batch_is_submitted_again(KeyRule rule)
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var batch = cluster.Client.NewBatch();
        var options = new JobOptions { Key = "digest", IfKeyExists = rule, Delay = TimeSpan.FromSeconds(10) };
        for (var order = 0; order < 3; order++) batch.Enqueue<Mailer>(m => m.Send(order), options);

        for (var round = 0; round < 2; round++)
        {
            Assert.Equal([false, true, true], (await batch.SubmitAsync()).Select(static result => result.Workflow!.IsExisting));
            await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        }

        Assert.Equal(["send 0 en"], journal.Lines);
    }

    [Fact]
    public async Task Submitting_a_batch_again_stores_nothing_twice()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var batch = cluster.Client.NewBatch();
        for (var order = 0; order < 3; order++) batch.Enqueue<Mailer>(m => m.Send(order));

        var (first, second) = (await batch.SubmitAsync(), await batch.SubmitAsync());
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(first.Select(static result => result.Workflow!.Id), second.Select(static result => result.Workflow!.Id));
        Assert.Equal(["send 0 en", "send 1 en", "send 2 en"], journal.Lines.Order());
        Assert.Empty(await cluster.Client.NewBatch().SubmitAsync());
    }
}
