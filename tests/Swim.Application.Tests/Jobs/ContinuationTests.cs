namespace Swim.Application.Tests.Jobs;

public sealed class ContinuationTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Theory, InlineData(1), InlineData(3)]
    public async Task A_chain_waits_for_its_first_job_and_a_delay_counts_from_the_end_of_the_parent(int nodes)
    {
        await using var cluster = Clusters.Mailing(out var journal, options: new() { Nodes = nodes });
        var first = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), new() { Delay = Day });
        var second = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(2), new() { After = first.Id });
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(3), new() { After = second.Id, Delay = Day });

        await cluster.SettleAsync();
        Assert.Empty(journal.Lines);
        Assert.InRange(cluster.Time.GetUtcNow(), Clusters.Start, Clusters.Start.AddSeconds(10));
        await cluster.AdvanceAsync(3 * Day);

        Assert.Equal(["send 1 en", "send 2 en", "send 3 en"], journal.Lines);
        Clusters.AssertSoonAfter(journal.Times[0], journal.Times[1]);
        Clusters.AssertSoonAfter(journal.Times[1] + Day, journal.Times[2]);
    }

    [Theory, InlineData(1, 2), InlineData(2, 1)]
    public async Task With_a_time_it_waits_for_that_and_for_its_parent(int parentDays, int ownDays)
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var parent = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), new() { Delay = parentDays * Day });

        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(2), new() { After = parent.Id, At = Clusters.Start + (ownDays * Day) });
        await cluster.AdvanceAsync(3 * Day);

        Assert.Equal(["send 1 en", "send 2 en"], journal.Lines);
        Clusters.AssertSoonAfter(Clusters.Start + (2 * Day), journal.Times[1]);
    }

    [Fact]
    public async Task The_result_of_a_continuation_can_be_awaited_while_its_parent_retries()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var parent = await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce(), new() { Attempts = 3 });

        var next = await cluster.Client.EnqueueAsync((Mailer m) => m.Send(7), new() { After = parent.Id, EvenIfFailed = true });

        Assert.Equal(7, (await next.ResultAsync()).Order);
        Assert.Equal(["bounce", "bounce", "bounce", "send 7 en"], journal.Lines);
    }

    [Fact]
    public async Task A_failed_parent_keeps_it_waiting_and_a_cancelled_one_cancels_it()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var failed = await cluster.Client.EnqueueAsync<Mailer>(m => m.Once());
        var cancelled = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), new() { Delay = Day });
        var batch = cluster.Client.NewBatch();
        batch.Enqueue<Mailer>(m => m.Send(2), new() { After = failed.Id });
        batch.Enqueue<Mailer>(m => m.Send(3), new() { After = cancelled.Id, EvenIfFailed = true });
        batch.Enqueue<Mailer>(m => m.Send(4), new() { After = new string('a', 32) });

        var results = (await Assert.ThrowsAsync<SwimBatchException>(() => batch.SubmitAsync())).Results;
        await cancelled.CancelAsync();
        await cluster.AdvanceAsync(2 * Day);

        Assert.Equal(WorkflowState.Running, await results[0].Workflow!.StateAsync());
        Assert.Equal(WorkflowState.Cancelled, await results[1].Workflow!.StateAsync());
        Assert.Equal(SwimErrorCodes.ParentNotFound, results[2].Error?.Code);
        Assert.Equal(["bounce"], journal.Lines);
    }

    [Fact]
    public async Task A_plain_key_prevents_a_second_continuation_of_one_parent()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var parent = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1));
        var options = new JobOptions { After = parent.Id, Key = "next" };

        var first = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(2), options);
        var second = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(3), options);
        await cluster.SettleAsync();

        Assert.Equal((first.Id, true), (second.Id, second.IsExisting));
        Assert.Equal(["send 1 en", "send 2 en"], journal.Lines);
    }
}
