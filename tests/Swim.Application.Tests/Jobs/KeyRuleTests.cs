namespace Swim.Application.Tests.Jobs;

public sealed class KeyRuleTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly JobOptions Replacing = new() { Key = "order-7", IfKeyExists = KeyRule.Replace, Delay = Hour };

    [Theory]
    [InlineData(KeyRule.Once, true, "1"), InlineData(KeyRule.SkipWhileOpen, true, "1 3")]
    [InlineData(KeyRule.SkipUntilStarted, true, "1 3"), InlineData(KeyRule.Replace, false, "2 3")]
    public async Task The_rule_decides_about_a_job_that_waits_and_one_that_has_ended(KeyRule rule, bool isSkipped, string sent)
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var options = Replacing with { IfKeyExists = rule };

        var first = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), options);
        var second = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(2), options);
        Assert.Equal(second.Id, (await cluster.Client.FindAsync("order-7"))?.Id);
        await cluster.AdvanceAsync(2 * Hour);
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(3), options);
        await cluster.AdvanceAsync(2 * Hour);

        Assert.Equal((false, isSkipped, isSkipped), (first.IsExisting, second.IsExisting, second.Id == first.Id));
        Assert.Equal(sent.Split(' ').Select(static order => $"send {order} en"), journal.Lines);
    }

    [Theory]
    [InlineData(KeyRule.SkipWhileOpen, 1), InlineData(KeyRule.SkipUntilStarted, 3), InlineData(KeyRule.Replace, 3)]
    public async Task Settling_runs_the_jobs_that_wait_behind_a_running_one(KeyRule rule, int rounds)
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.AddTasks<Scanner>());

        await cluster.Client.EnqueueAsync<Scanner>(s => s.Scan(1, rule), new() { Key = "scan", IfKeyExists = rule });
        await cluster.SettleAsync();

        Assert.Equal(Enumerable.Range(1, rounds).Select(static round => $"scan {round}"), journal.Lines);
        Assert.InRange(cluster.Time.GetUtcNow(), Clusters.Start, Clusters.Start.AddSeconds(10));
    }

    [Theory, InlineData(KeyRule.SkipUntilStarted, 3), InlineData(KeyRule.Replace, 2)]
    public async Task A_job_that_waits_to_retry_is_awaited_or_replaced(KeyRule rule, int attempts)
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var options = new JobOptions { Key = "k", IfKeyExists = rule, Attempts = 2, Backoff = Hour };
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce(), options);
        await cluster.SettleAsync();

        await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce(), options with { Attempts = 1 });
        await cluster.SettleAsync();
        Assert.Equal(rule == KeyRule.Replace ? 2 : 1, journal.Lines.Count);
        await cluster.AdvanceAsync(2 * Hour);

        Assert.Equal(attempts, journal.Lines.Count);
    }

    [Fact]
    public async Task The_key_of_other_open_work_is_refused_and_that_of_an_alias_is_not()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        const string Before = "{ name: 'mail:deliver', tasks: [{ id: t, wait_for: { delay: 1h } }] }";
        var old = await cluster.Client.StartAsync(new V1.SubmitWorkflowRequest { Document = Before, IdempotencyKey = "order-7" });

        var other = await Assert.ThrowsAsync<SwimException>(() => cluster.Client.EnqueueAsync<Mailer>(m => m.Once(), Replacing));
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(7), Replacing);
        await cluster.AdvanceAsync(2 * Hour);

        Assert.Equal((SwimErrorCodes.KeyTaken, old.Id), (other.Code, other.Holder));
        Assert.Equal(WorkflowState.Cancelled, await old.StateAsync());
        Assert.Equal(["send 7 en"], journal.Lines);
    }

    [Theory, InlineData(KeyRule.Once), InlineData(KeyRule.SkipWhileOpen), InlineData(KeyRule.Replace)]
    public async Task A_cancel_by_key_stops_earlier_jobs_and_spares_later_ones(KeyRule rule)
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var options = Replacing with { IfKeyExists = rule };
        var job = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), options);

        Assert.Equal([job.Id], await cluster.Client.CancelByKeyAsync("order-7"));
        Assert.Empty(await cluster.Client.CancelByKeyAsync("order-8"));
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(2), options with { Key = "order-8" });
        await cluster.AdvanceAsync(2 * Hour);

        Assert.Equal(["send 2 en"], journal.Lines);
    }

    [Theory, InlineData(-60), InlineData(60)]
    public async Task The_later_call_wins_whatever_the_clock_of_its_caller_says(int skewMinutes)
    {
        await using var cluster = Clusters.Mailing(out var journal);
        using var skewed = SkewedClock.ClientOf(cluster, TimeSpan.FromMinutes(skewMinutes));

        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), Replacing);
        await skewed.EnqueueAsync<Mailer>(m => m.Send(2), Replacing);
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(3), Replacing with { Key = "order-8" });
        await skewed.CancelByKeyAsync("order-8");
        await skewed.CancelByKeyAsync("order-9");
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(4), Replacing with { Key = "order-9" });
        await cluster.AdvanceAsync(2 * Hour);

        Assert.Equal(["send 2 en", "send 4 en"], journal.Lines.Order());
    }

    [Theory, InlineData(0), InlineData(-60), InlineData(60)]
    public async Task A_batch_keeps_the_order_of_a_key_and_can_be_submitted_again(int skewMinutes)
    {
        await using var cluster = Clusters.Mailing(out var journal);
        using var client = SkewedClock.ClientOf(cluster, TimeSpan.FromMinutes(skewMinutes));
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(0), Replacing);
        var batch = client.NewBatch();
        for (var order = 1; order <= 3; order++) batch.Enqueue<Mailer>(m => m.Send(order), Replacing);
        batch.Enqueue<Mailer>(m => m.Send(4), Replacing with { Key = "order-8" });

        var first = await batch.SubmitAsync();
        await cluster.AdvanceAsync(2 * Hour);
        var again = await batch.SubmitAsync();
        await cluster.AdvanceAsync(2 * Hour);

        Assert.Equal(first.Select(static result => result.Workflow!.Id), again.Select(static result => result.Workflow!.Id));
        Assert.Equal(WorkflowState.Succeeded, await first[2].Workflow!.StateAsync());
        Assert.Equal(["send 3 en", "send 4 en"], journal.Lines.Order());
    }

    [Fact]
    public async Task A_plain_job_has_none_of_the_new_fields()
    {
        await using var cluster = Clusters.Mailing(out _);

        var sent = JobCalls.CreateSubmission(cluster.Client, (Mailer m) => m.Send(7), new(), null).Finalized(cluster.Client.Environment);

        var job = (V1.EnqueueJobRequest)sent.Message;
        Assert.Equal(
            new() { Handler = "mail:send", ArgumentsJson = job.ArgumentsJson, Key = job.Key, KeyIsGenerated = true, Consistency = "any" },
            job);
    }

    [Fact]
    public async Task Wrong_options_are_refused_with_their_remedy()
    {
        await using var cluster = Clusters.Mailing(out _);
        (JobOptions, string)[] wrong =
        [
            (new() { IfKeyExists = KeyRule.Replace }, "needs a Key"),
            (new() { Key = "k", IfKeyExists = (KeyRule)9 }, "named values"),
            (Replacing with { After = new string('a', 32) }, "a plain Key"),
            (new() { EvenIfFailed = true }, "needs After"),
            (new() { After = "order-7" }, "FindAsync"),
            (new() { Headers = new Dictionary<string, string> { ["a\n"] = "" } }, "in one line"),
            (new() { Headers = new Dictionary<string, string> { ["large"] = new('é', 2_048) } }, "the largest being 'large'"),
        ];

        foreach (var (options, remedy) in wrong)
        {
            var refusal = await Assert.ThrowsAsync<ArgumentException>(() => cluster.Client.EnqueueAsync<Mailer>(m => m.Send(7), options));
            Assert.Contains(remedy, refusal.Message);
        }

        await Assert.ThrowsAsync<ArgumentException>(() => cluster.Client.CancelByKeyAsync(""));
    }

    public sealed class Scanner(Journal journal, ISwimJobs jobs)
    {
        [SwimTask("shelf:scan")]
        public async Task Scan(int round, KeyRule rule)
        {
            if (round < 3) await jobs.EnqueueAsync<Scanner>(s => s.Scan(round + 1, rule), new() { Key = "scan", IfKeyExists = rule });
            journal.Add($"scan {round}");
        }
    }
}
