namespace Swim.Application.Tests.Incidents;

public sealed class PoolPauseTests
{
    [Fact]
    public async Task Pausing_a_handler_pauses_its_aliases()
    {
        await using var cluster = Clusters.Mailing(out _);
        await using var scope = cluster.Services.CreateAsyncScope();
        var jobs = scope.ServiceProvider.GetRequiredService<ISwimJobs>();

        await jobs.PauseAsync("mail:send");
        Assert.Equal(["mail:deliver", "mail:send"], (await jobs.ListPausesAsync()).Select(static pause => pause.Name).Order());
        await jobs.ResumeAsync("mail:send");
        Assert.Empty(await jobs.ListPausesAsync());
    }

    [Fact]
    public async Task Running_jobs_finish_and_others_wait_until_the_resume()
    {
        await using var app = new MailApp();
        var running = await app.Jobs.EnqueueAsync<Mail>(m => m.SendSlowly("running"));
        await app.SendAsync("delayed", new() { Delay = TimeSpan.FromSeconds(3) });
        await app.RunAsync(1);

        var result = await app.Jobs.PauseAsync("mail", "outage");
        var waiting = await app.SendAsync("new");
        await app.Jobs.CancelAsync((await app.SendAsync("cancelled")).Id);
        await app.SendAsync("other namespace", new() { Namespace = "other" });
        await app.RunAsync(60);

        Assert.True(result is { Changed: true, Warnings: [] });
        Assert.Equal(["running", "other namespace"], app.Mail.Sent);
        Assert.Equal(JobState.Succeeded, (await app.Jobs.GetAsync(running.Id))!.State);
        Assert.Equal(JobState.Queued, (await app.Jobs.GetAsync(waiting.Id))!.State);
        Assert.True(await app.Jobs.ListPausesAsync() is [{ Name: "mail", IsPaused: true, Reason: "outage" }]);

        await app.Jobs.ResumeAsync("mail");
        await app.RunAsync(1);

        Assert.Equal(["delayed", "new"], app.Mail.Sent[2..].Order());
        Assert.Empty(await app.Jobs.ListPausesAsync());
    }

    [Fact]
    public async Task A_handler_is_paused_and_resumed_separately_from_its_pool()
    {
        await using var app = new MailApp();
        await app.Jobs.PauseAsync("mail:send");
        await app.SendAsync("held");
        await app.Jobs.EnqueueAsync<Mail>(m => m.SendSlowly("free"));

        var result = await app.Jobs.ResumeAsync("mail");
        await app.RunAsync(10);

        Assert.Equal(["free"], app.Mail.Sent);
        Assert.True(result is { Changed: false, Warnings: ["'mail:send' is still paused. Resume it separately."] });
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_pause_survives_restarts_and_a_partition()
    {
        await using var app = new MailApp(nodes: 3);
        await app.Cluster.KillAsync(2);
        await app.Jobs.PauseAsync("mail");
        await app.SendManyAsync(30);

        foreach (var node in new[] { 2, 0, 1 }) await app.Cluster.RestartAsync(node);
        await app.RunAsync(10);
        await app.Cluster.PartitionAsync(2);
        await app.RunAsync(40);
        await app.Cluster.HealAsync();
        await app.RunAsync(20);
        Assert.Empty(app.Mail.Sent);

        await app.Jobs.ResumeAsync("mail");
        await app.RunAsync(5);
        Assert.Equal(30, app.Mail.Sent.Length);
    }

    [Theory]
    [Trait("Speed", "Long")]
    [InlineData(1, 2_500, null)]
    [InlineData(3, 300, null)]
    [InlineData(1, 200, "own limit")]
    public async Task A_rate_limit_applies_to_stored_jobs_and_can_be_changed(int nodes, int count, string? concurrencyKey)
    {
        await using var app = new MailApp(nodes);
        await app.Jobs.PauseAsync("mail");
        await app.RunAsync(15);
        await app.SendManyAsync(count, new() { ConcurrencyKey = concurrencyKey });

        await app.Jobs.ResumeAsync("mail", "10/10s");
        await app.RunAsync(25);
        Assert.Equal((30, 10), (app.Mail.Sent.Length, app.Mail.MostStartsIn(10)));

        await app.Jobs.PauseAsync("mail");
        await app.RunAsync(20);
        Assert.Equal(30, app.Mail.Sent.Length);

        await app.Jobs.ResumeAsync("mail", "5/10s");
        await app.RunAsync(2);
        await app.Jobs.ResumeAsync("mail", "20/10s");
        await app.RunAsync(3);
        Assert.Equal(50, app.Mail.Sent.Length);

        await app.Jobs.ResumeAsync("mail");
        await app.RunAsync(20);
        Assert.Equal((count, count), (app.Mail.Sent.Length, app.Mail.Sent.Distinct().Count()));
    }

    [Fact]
    public async Task Jobs_that_cannot_start_do_not_use_up_the_rate_limit()
    {
        await using var app = new MailApp();
        await app.Jobs.ResumeAsync("mail", "2/s");
        for (var job = 0; job < 6; job++)
        {
            await app.Jobs.EnqueueAsync<Mail>(m => m.SendRated("limited"));
            await app.Cluster.Client.StartAsync("tasks: [{ id: a, tool: 'mail:send', capabilities: [absent], arguments: { what: x } }]");
        }

        await app.RunAsync(3);
        await app.SendManyAsync(6);
        await app.RunAsync(5);

        Assert.Equal((8, 2), (app.Mail.Sent.Length, app.Mail.MostStartsIn(1)));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_large_backlog_resumes_in_order_of_priority_and_age()
    {
        await using var app = new MailApp(more: static swim => swim.Configure(static worker => worker.Slots = 1));
        await app.Jobs.PauseAsync("mail");
        await app.SendAsync("oldest");
        await app.RunAsync(1);
        await app.SendManyAsync(3_000);
        await app.SendAsync("critical", new() { Priority = SwimPriority.Critical });

        await app.Jobs.ResumeAsync("mail", "2/min");
        await app.RunAsync(5);

        Assert.Equal(["critical", "oldest"], app.Mail.Sent);
    }

    [Fact]
    public async Task Workflow_methods_and_their_steps_wait_too()
    {
        await using var app = new MailApp();
        await app.Jobs.PauseAsync("workflows");
        await app.Jobs.PauseAsync("mail");
        var run = await app.Jobs.EnqueueAsync<MailApp.Campaign>(c => c.RunAsync("step"));

        await app.Jobs.ResumeAsync("workflows", "1/s");
        await app.RunAsync(10);
        Assert.Empty(app.Mail.Sent);

        await app.Jobs.ResumeAsync("mail");
        await app.RunAsync(5);
        Assert.Equal(JobState.Succeeded, (await app.Jobs.GetAsync(run.Id))!.State);
    }

    [Theory]
    [InlineData("", null, "is not the name of a pool")]
    [InlineData("mail:*", null, "is not the name of a pool")]
    [InlineData("http", null, "Built-in tools")]
    [InlineData("mail", "100", "is not a rate limit")]
    [InlineData("mail", "0/s", "is not a rate limit")]
    public async Task Bad_input_names_the_cause(string name, string? rate, string cause)
    {
        await using var app = new MailApp();

        var error = await Assert.ThrowsAsync<SwimException>(() => app.Jobs.ResumeAsync(name, rate));

        Assert.Contains(cause, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unknown_names_get_a_warning_and_their_number_is_limited()
    {
        await using var app = new MailApp();
        await app.RunAsync(1);

        Assert.Contains("'mail'?", Assert.Single((await app.Jobs.PauseAsync("Mail")).Warnings), StringComparison.Ordinal);
        for (var pool = 1; pool < 100; pool++) await app.Jobs.PauseAsync($"pool{pool}");
        Assert.Equal("TOO_MANY_PAUSES", (await Assert.ThrowsAsync<SwimException>(() => app.Jobs.PauseAsync("mail"))).Code);
        Assert.True((await app.Jobs.ResumeAsync("Mail")).Changed);
    }
}
