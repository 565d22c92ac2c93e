namespace Swim.Application.Tests.Incidents;

public sealed class JobManagementTests
{
    private static readonly JobOptions Debounce =
        new() { Key = "k", IfKeyExists = KeyRule.Replace, Delay = TimeSpan.FromSeconds(10), MaxDelay = TimeSpan.FromSeconds(30) };

    [Fact]
    public async Task Failed_jobs_are_listed_in_pages_and_retried()
    {
        await using var app = new MailApp();
        app.Mail.IsDown = true;
        await app.SendManyAsync(3, new() { Attempts = 1 });
        await app.RunAsync(2);
        app.Mail.IsDown = false;
        var query = new JobQuery { State = JobState.Failed, Error = "PROVIDER", NamePrefix = "mail:", PageSize = 2 };

        var first = await app.Jobs.ListAsync(query);
        var second = await app.Jobs.ListAsync(query with { PageToken = first.NextPageToken });

        var job = Assert.Single(second.Jobs);
        Assert.Equal((2, null, "IOException"), (first.Jobs.Count, second.NextPageToken, job.ErrorCode));
        Assert.Equal(job, await app.Jobs.GetAsync(job.Id.ToUpperInvariant()));
        Assert.Empty((await app.Jobs.ListAsync(new() { EnqueuedBefore = DateTimeOffset.UnixEpoch })).Jobs);
        Assert.True(await app.Jobs.RetryAsync(job.Id));
        Assert.False(await app.Jobs.RetryAsync(job.Id));
        await app.RunAsync(2);
        Assert.Equal(job.Id, Assert.Single((await app.Jobs.ListAsync(new() { State = JobState.Succeeded })).Jobs).Id);
    }

    [Fact]
    public async Task A_retry_does_not_bring_back_a_replaced_value()
    {
        await using var app = new MailApp();
        var options = new JobOptions { Key = "price", IfKeyExists = KeyRule.Replace, Attempts = 1 };
        app.Mail.IsDown = true;
        var old = await app.SendAsync("old", options);
        await app.RunAsync(2);
        await app.SendAsync("new", options);
        await app.RunAsync(2);

        Assert.False(await app.Jobs.RetryAsync(old.Id));
        Assert.Equal(2, (await app.Jobs.ListAsync(new() { Key = "price" })).Jobs.Count);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("42")]
    [InlineData("0123456789abcdef0123456789abcdef")]
    public async Task Unknown_and_malformed_names_find_nothing(string? name)
    {
        await using var app = new MailApp();

        Assert.Null(await app.Jobs.GetAsync(name!));
        Assert.Null(await app.Jobs.GetScheduleAsync(name!));
    }

    [Fact]
    public async Task Schedules_are_listed_paused_and_retimed()
    {
        await using var app = new MailApp(more: static swim => swim.AddSchedule<Mail>("declared", "0 5 * * *", m => m.Send("declared")));
        await app.Jobs.SetScheduleAsync<Mail>("digest:7", "0 6 * * *", m => m.Send("digest"), new() { Zone = "Asia/Tokyo" });
        await app.Jobs.PauseScheduleAsync("digest:7");
        var manual = await app.Jobs.TriggerScheduleAsync("digest:7");

        await app.Jobs.SetScheduleCronAsync("digest:7", "* * * * *");

        var listed = Assert.Single(await app.Jobs.ListSchedulesAsync("DIGEST"));
        Assert.Equal(("* * * * *", "Asia/Tokyo", true, manual.Id), (listed.Cron, listed.Zone, listed.IsPaused, listed.LastRunId));
        await app.Jobs.ResumeScheduleAsync("digest:7");
        await app.RunAsync(65);
        Assert.Equal(["digest", "digest"], app.Mail.Sent);
        Assert.Equal(2, (await app.Jobs.GetScheduleAsync("digest:7"))!.NextRunAt!.Value.Minute);
        var error = await Assert.ThrowsAsync<SwimException>(() => app.Jobs.SetScheduleCronAsync("declared", "@daily"));
        Assert.Equal("SCHEDULE_DECLARED", error.Code);
    }

    [Fact]
    public async Task A_debounce_runs_the_newest_call_after_its_maximum_delay()
    {
        await using var app = new MailApp();

        for (var second = 0; second < 70; second += 4)
        {
            await app.SendAsync($"{second}", Debounce);
            await app.RunAsync(4);
        }

        await app.RunAsync(10);
        Assert.Equal(["28", "60", "68"], app.Mail.Sent);
    }

    [Fact]
    public async Task An_overdue_debounce_keeps_its_place_in_a_backlog()
    {
        await using var app = new MailApp(more: static swim => swim.Configure(static worker => worker.Slots = 1));

        for (var second = 0; second < 80; second += 3)
        {
            await app.Jobs.EnqueueAsync<Mail>(m => m.SendSlowly("backlog"));
            await app.SendAsync("debounced", Debounce);
            await app.RunAsync(3);
        }

        Assert.Contains("debounced", app.Mail.Sent);
    }

    [Fact]
    public async Task A_continuation_can_run_after_a_cancelled_parent()
    {
        await using var app = new MailApp();
        var parent = await app.SendAsync("parent", new() { Delay = TimeSpan.FromHours(1) });
        await app.SendAsync("cleanup", new() { After = parent.Id, EvenIfCancelled = true });
        await app.SendAsync("next", new() { After = parent.Id, EvenIfFailed = true });
        await app.Cluster.RestartAsync();
        await app.RunAsync(2);
        Assert.Empty(app.Mail.Sent);

        await app.Jobs.CancelAsync(parent.Id);
        await app.RunAsync(2);

        Assert.Equal(["cleanup"], app.Mail.Sent);
        await Assert.ThrowsAsync<ArgumentException>(() => app.SendAsync("", new() { EvenIfCancelled = true }));
    }
}
