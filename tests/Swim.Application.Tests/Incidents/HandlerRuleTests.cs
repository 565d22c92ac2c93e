using Swim.Client.Workflows;

namespace Swim.Application.Tests.Incidents;

public sealed class HandlerRuleTests
{
    [Fact]
    public async Task Jobs_and_steps_of_a_group_share_the_rate_limit_of_a_header()
    {
        await using var app = new MailApp();
        var headers = new Dictionary<string, string> { ["tenant's"] = "$INPUT" };

        await app.Jobs.EnqueueAsync<Mail>(m => m.SendRated("job"), new() { Headers = headers, ConcurrencyKey = "own" });
        await app.Jobs.EnqueueAsync<Mail>(m => m.Text("$INPUT"));
        await app.RunAsync(1);
        await app.Jobs.EnqueueAsync<MailApp.Campaign>(c => c.RunAsync("method"), new() { Headers = headers });
        await app.Cluster.Client.StartAsync(Flow.Step((Mail m, string tenant) => m.Text(tenant)), "$INPUT");
        await app.Jobs.EnqueueAsync<Mail>(m => m.SendRated("no header"));
        await app.Jobs.EnqueueAsync<Mail>(m => m.Text("other"));
        await app.RunAsync(50);
        Assert.Equal(["$INPUT", "job", "no header", "other"], app.Mail.Sent.Order(StringComparer.Ordinal));

        await app.RunAsync(15);
        Assert.Equal(6, app.Mail.Sent.Length);
    }

    [Fact]
    public async Task A_small_tenant_does_not_wait_for_the_backlog_of_a_large_one()
    {
        await using var app = new MailApp();

        foreach (var tenant in Enumerable.Repeat("large", 20).Append("small")) await app.Jobs.EnqueueAsync<Mail>(m => m.SendFairly(tenant));
        await app.RunAsync(12);

        Assert.Contains("small", app.Mail.Sent);
    }

    [Fact]
    public async Task An_open_breaker_holds_back_attempts()
    {
        await using var app = new MailApp();
        app.Mail.IsDown = true;
        var job = await app.Jobs.EnqueueAsync<Mail>(m => m.SendGuarded("a"));

        await app.Cluster.AdvanceAsync(TimeSpan.FromMinutes(5));
        Assert.Equal(2, app.Mail.Sent.Length);

        app.Mail.IsDown = false;
        await app.Cluster.AdvanceAsync(TimeSpan.FromMinutes(10));
        Assert.Equal(JobState.Succeeded, (await app.Jobs.GetAsync(job.Id))!.State);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_job_that_needs_a_majority_runs_on_one_side_of_a_partition()
    {
        await using var app = new MailApp(nodes: 3);
        var later = new JobOptions { Delay = TimeSpan.FromSeconds(30) };
        await app.Jobs.EnqueueAsync<Mail>(m => m.SendAgreed("agreed"), later);
        await app.SendAsync("plain", later);
        await app.RunAsync(2);

        await app.Cluster.PartitionAsync(0);
        await app.RunAsync(120);

        Assert.Equal(["agreed", "plain"], app.Mail.Sent.Order());
    }

    [Fact]
    public async Task Handlers_with_these_settings_work_as_compensations()
    {
        await using var app = new MailApp(more: static swim => swim.AddWorkflows<Recall>());

        await app.Jobs.EnqueueAsync<Recall>(r => r.RunAsync());
        await app.Cluster.Client.StartAsync(
            Flow.Step((Mail m, string what) => m.Send(what)).Undo(Flow.Step((Mail m, string what) => m.SendGuarded(what))), "sent");
        await app.RunAsync(20);

        Assert.Equal(["fair", "rated", "guarded"], app.Mail.Sent.Where(static what => what != "sent"));
    }

    [Fact]
    public async Task Wrong_settings_are_reported_at_startup()
    {
        var error = await Assert.ThrowsAnyAsync<Exception>(static async () =>
        {
            await using var app = new MailApp(more: static swim => swim.AddTasks<Wrong>());
            await app.RunAsync(1);
        });

        string[] causes = ["Rate ('fast')", "RateBy needs", "FairnessBy 'header:'", "need a name", "LimitGroup 'smtp' have different"];
        Assert.All(causes, cause => Assert.Contains(cause, error.Message, StringComparison.Ordinal));
    }

    private sealed class Recall(WorkflowContext wf)
    {
        [SwimWorkflow("recall")]
        public async Task RunAsync()
        {
            await wf.CallAsync((Mail m) => m.Send("sent"), undo: m => m.SendGuarded("guarded"));
            await wf.CallAsync((Mail m) => m.Send("sent"), undo: m => m.SendRated("rated"));
            await wf.CallAsync((Mail m) => m.Send("sent"), undo: m => m.SendFairly("fair"));
            throw new TaskFailedException("RECALLED", "The campaign was recalled.");
        }
    }

    private sealed class Wrong(Mail mail)
    {
        [SwimTask("wrong:a", Rate = "fast")]
        [SwimTask("wrong:b", RateBy = "what")]
        [SwimTask("wrong:c", FairnessBy = "header:")]
        [SwimTask("wrong:d", BreakAfter = 3)]
        [SwimTask("wrong:e", Rate = "1/s", LimitGroup = "smtp")]
        public void Send(string what) => mail.Send(what);
    }
}
