namespace Swim.Application.Tests.Jobs;

public sealed class KeyTests
{
    private static readonly JobOptions Later = new() { Key = "order-7", Delay = TimeSpan.FromDays(1) };

    [Fact]
    public async Task A_key_names_one_job_whatever_the_arguments_are_now()
    {
        await using var cluster = Clusters.Mailing(out var journal);

        var first = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(7), Later);
        var same = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(7), Later);
        var changed = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(7, "de"), Later with { Delay = TimeSpan.FromDays(2) });
        await cluster.AdvanceAsync(TimeSpan.FromDays(3));

        Assert.Equal([(first.Id, false), (first.Id, true), (first.Id, true)],
            new[] { first, same, changed }.Select(static run => (run.Id, run.IsExisting)));
        Assert.Equal(V1.AckLevel.All, changed.Acked);
        Assert.Equal(["send 7 en"], journal.Lines);
    }

    [Fact]
    public async Task The_key_of_other_work_is_refused_and_that_of_an_alias_is_not()
    {
        await using var cluster = Clusters.Mailing(out _);
        const string Before = "{ name: 'mail:deliver', tasks: [{ id: t, tool: 'mail:deliver', arguments: { orderId: 7 } }] }";
        var old = await cluster.Client.StartAsync(new V1.SubmitWorkflowRequest { Document = Before, IdempotencyKey = "order-7" });

        var renamed = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(7), Later);
        var other = await Assert.ThrowsAsync<SwimException>(() => cluster.Client.EnqueueAsync<Mailer>(m => m.Once(), Later));

        Assert.Equal(old.Id, renamed.Id);
        Assert.Equal(("KEY_TAKEN", old.Id), (other.Code, other.Holder));
        Assert.Contains("which is 'mail:deliver' and not 'mail:once'", other.Message);
    }

    [Fact]
    public async Task A_flow_keeps_its_key_through_a_change_and_needs_a_name_for_it()
    {
        await using var cluster = Clusters.Mailing(out _);
        var options = new FlowOptions { Name = "checkout", Key = "order-7" };

        var first = await cluster.Client.StartAsync(Flow.Identity<int>().Delay(TimeSpan.FromDays(3)), 7, options);
        var changed = await cluster.Client.StartAsync(Flow.Identity<int>().Delay(TimeSpan.FromDays(4)), 7, options);

        Assert.Equal(first.Workflow.Id, changed.Workflow.Id);
        await Assert.ThrowsAsync<ArgumentException>(() => cluster.Client.StartAsync(Flow.Identity<int>(), 7, new() { Key = "k" }));
        await Assert.ThrowsAsync<ArgumentException>(
            () => cluster.Client.StartAsync(Flow.Identity<int>(), 7, options with { IdempotencyKey = "k" }));
    }

    [Fact]
    public async Task A_job_is_found_by_its_key_until_it_is_deleted()
    {
        await using var cluster = Clusters.Mailing(out var journal, options: new() { Nodes = 5 });
        var job = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(7), Later);

        for (var node = 0; node < 5; node++) Assert.Equal(job.Id, (await cluster.ClientOf(node).FindAsync("order-7"))?.Id);
        Assert.Null(await cluster.Client.FindAsync("order-8"));
        Assert.Null(await cluster.Client.FindAsync("order-7", "team"));
        await (await cluster.Client.FindAsync("order-7"))!.CancelAsync();
        await cluster.SettleAsync();
        await cluster.Client.DeleteAsync(new V1.DeleteWorkflowRequest { WorkflowId = job.Id });
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Null(await cluster.Client.FindAsync("order-7"));
        var next = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(8), new() { Key = "order-7" });
        await next.EndAsync();
        await cluster.SettleAsync();
        await cluster.Client.DeleteAsync(new V1.DeleteWorkflowRequest { WorkflowId = next.Id });
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        // Only a cancellation frees the key.
        Assert.Null(await cluster.Client.FindAsync("order-7"));
        Assert.True((await cluster.Client.EnqueueAsync<Mailer>(m => m.Once(), new() { Key = "order-7" })).IsExisting);
        await cluster.SettleAsync();
        Assert.Single(journal.Lines);
    }

    [Fact]
    public async Task A_node_that_is_cut_off_never_says_that_a_key_is_unknown()
    {
        await using var cluster = Clusters.Mailing(out _, options: new() { Nodes = 3 });
        await cluster.PartitionAsync(0);
        var job = await cluster.ClientOf(1).EnqueueAsync<Mailer>(m => m.Send(7), Later);

        var doubt = await Assert.ThrowsAsync<SwimException>(() => cluster.ClientOf(0).FindAsync("order-7"));

        Assert.Equal("NO_REPLICA_REACHABLE", doubt.Code);
        Assert.Null(await cluster.ClientOf(1).FindAsync("order-8"));
        await cluster.HealAsync();
        Assert.Equal(job.Id, (await cluster.ClientOf(0).FindAsync("order-7"))?.Id);
    }
}
