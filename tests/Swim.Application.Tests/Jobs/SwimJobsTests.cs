namespace Swim.Application.Tests.Jobs;

public sealed class SwimJobsTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Fact]
    public async Task A_job_is_followed_through_its_states()
    {
        await using var cluster = Clusters.Mailing(out _);
        var jobs = cluster.Services.GetRequiredService<ISwimJobs>();
        var options = new JobOptions { Key = "k", Delay = Day, Attempts = 2, Backoff = Day };

        var job = await jobs.EnqueueAsync<Mailer>(m => m.Bounce(), options);
        Assert.Equal(new JobInfo(job.Id, "k", IsExisting: true), await jobs.EnqueueAsync((Mailer m) => m.Bounce(), options));
        await cluster.SettleAsync();
        var scheduled = await jobs.FindAsync("k");
        Assert.Equal(new JobStatus(job.Id, "mail:bounce", JobState.Scheduled), scheduled! with { DueAt = null });
        Clusters.AssertSoonAfter(Clusters.Start + Day, scheduled.DueAt!.Value);

        Assert.True(await jobs.RunNowAsync(job.Id));
        await cluster.SettleAsync();
        var retrying = await jobs.FindAsync("k");
        Assert.Equal((JobState.Retrying, "IOException", true), (retrying!.State, retrying.ErrorCode, retrying.IsOpen));

        Assert.True(await jobs.RescheduleAsync(job.Id, cluster.Time.GetUtcNow().AddMinutes(30)));
        await cluster.AdvanceAsync(TimeSpan.FromHours(1));
        var failed = await jobs.FindAsync("k");
        Assert.Equal((JobState.Failed, "The server is away.", false), (failed!.State, failed.ErrorMessage, failed.IsOpen));
        Assert.Null(await jobs.FindAsync("other"));
    }

    [Fact]
    public async Task A_job_sees_itself_running_and_others_are_cancelled_by_ID_and_by_key()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.AddTasks<Mirror>());
        var jobs = cluster.Services.GetRequiredService<ISwimJobs>();
        var first = await jobs.EnqueueAsync<Mailer>(m => m.Send(1), new() { Key = "a", Delay = Day, Namespace = "team" });
        await jobs.EnqueueAsync<Mailer>(m => m.Send(2), new() { Key = "b", Delay = Day });

        await jobs.EnqueueAsync<Mirror>(m => m.Look(), new() { Key = "mirror" });
        await jobs.CancelAsync(first.Id, "team");
        Assert.Equal((true, false), (await jobs.CancelByKeyAsync("b"), await jobs.CancelByKeyAsync("c")));
        await cluster.AdvanceAsync(2 * Day);

        Assert.Equal(["Running"], journal.Lines);
        Assert.Equal(JobState.Succeeded, (await jobs.FindAsync("mirror"))?.State);
        Assert.Equal(JobState.Cancelled, (await jobs.FindAsync("a", "team"))?.State);
    }

    [Fact]
    public async Task A_job_waits_behind_its_key_or_is_queued_for_a_worker()
    {
        await using var cluster = Clusters.Mailing(out _);
        var jobs = cluster.Services.GetRequiredService<ISwimJobs>();
        var options = new JobOptions { Key = "k", IfKeyExists = KeyRule.SkipUntilStarted, Backoff = Day };
        await jobs.EnqueueAsync<Mailer>(m => m.Bounce(), options);
        await cluster.SettleAsync();

        await jobs.EnqueueAsync<Mailer>(m => m.Bounce(), options);
        await jobs.EnqueueAsync<Mirror>(m => m.Look(), new() { Key = "unserved" });
        await cluster.SettleAsync();

        Assert.Equal((JobState.Waiting, JobState.Queued), ((await jobs.FindAsync("k"))!.State, (await jobs.FindAsync("unserved"))!.State));
    }

    [Fact]
    public async Task A_schedule_is_set_triggered_and_removed()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var jobs = cluster.Services.GetRequiredService<ISwimJobs>();

        await jobs.SetScheduleAsync<Mailer>("by-hand", SwimCron.Never, m => m.Send(7));
        var run = await jobs.TriggerScheduleAsync("by-hand");
        await cluster.Client.Workflow(run.Id).ResultAsync();

        Assert.Equal(["send 7 en"], journal.Lines);
        Assert.Equal((true, false), (await jobs.RemoveScheduleIfExistsAsync("by-hand"), await jobs.RemoveScheduleIfExistsAsync("by-hand")));
        var gone = await Assert.ThrowsAsync<SwimException>(() => jobs.TriggerScheduleAsync("by-hand"));
        Assert.Equal(SwimErrorCodes.ScheduleNotFound, gone.Code);
    }

    [Fact]
    public void Daily_work_needs_no_type_of_the_protos_and_no_name_clashes_with_one()
    {
        var types = typeof(SwimClient).Assembly.GetExportedTypes().Where(static type => !type.IsNested)
            .ToLookup(static type => type.Namespace == typeof(V1.Workflow).Namespace, static type => type.Name);
        var used = typeof(ISwimJobs).GetMethods()
            .SelectMany(static method => method.GetParameters().Select(static one => one.ParameterType).Append(method.ReturnType))
            .SelectMany(static type => type.GenericTypeArguments.Append(type)).Append(typeof(JobFailure)).Append(typeof(EnqueuedJob))
            .SelectMany(static type => type.GetProperties().Select(static property => property.PropertyType).Append(type));

        Assert.Contains(nameof(V1.IfKeyExists), types[true]);
        Assert.Empty(types[false].Intersect(types[true]));
        Assert.DoesNotContain(used, static type => type.Namespace == typeof(V1.Workflow).Namespace);
    }

    public sealed class Mirror(Journal journal, ISwimJobs jobs)
    {
        [SwimTask("mirror:look")]
        public async Task Look() => journal.Add($"{(await jobs.FindAsync("mirror"))?.State}");
    }
}
