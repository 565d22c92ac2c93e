using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Jobs;

public sealed class FailureReportTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task A_failed_descendant_of_a_report_degrades_health_and_causes_no_further_report()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.OnFailedForGood<Pager>((p, f) => p.Forward(f)));

        await cluster.Client.EnqueueAsync<Mailer>(m => m.Once());
        await cluster.AdvanceAsync(Hour);

        Assert.Equal(["bounce", "report", "bounce"], journal.Lines);
        Assert.Contains("mail:once", (await HealthAsync(cluster)).Description);
    }

    [Fact]
    public async Task A_report_that_middleware_rejects_degrades_health_until_it_is_delivered()
    {
        using var log = new KeptLines();
        var admitsReports = false;
        await using var cluster = Clusters.Mailing(out var journal, swim => swim.OnFailedForGood<Pager>((p, f) => p.One(f))
            .Use((task, next) => task.IsFailureReport && admitsReports ? next() : throw new IOException("Unknown tenant."))
            .Services.AddSingleton<ILoggerProvider>(log));

        await cluster.Client.EnqueueAsync<Mailer>(m => m.Once());
        await cluster.AdvanceAsync(8 * Hour);
        Assert.Equal(HealthStatus.Degraded, (await HealthAsync(cluster)).Status);
        var restarted = ActivatorUtilities.CreateInstance<FailureReportMonitor>(cluster.Services);
        var report = Assert.Single(log.All, static line => line.Event == 2096)["Workflow"];
        await restarted.RunAsync(default);
        Assert.Equal(HealthStatus.Degraded, (await restarted.CheckHealthAsync(new())).Status);
        admitsReports = true;
        await cluster.Client.RetryAsync(new() { WorkflowId = report });
        await cluster.SettleAsync();
        await restarted.RunAsync(default);

        Assert.Equal(["mail:once"], journal.Lines);
        Assert.Equal(HealthStatus.Healthy, (await HealthAsync(cluster)).Status);
        Assert.Equal(HealthStatus.Healthy, (await restarted.CheckHealthAsync(new())).Status);
    }

    [Theory, InlineData(1), InlineData(2), InlineData(4)]
    public async Task Reports_obey_the_concurrency_limit_of_their_handler(int expected)
    {
        await using var cluster = Clusters.Mailing(out _, swim => (expected switch
        {
            1 => swim.OnFailedForGood<Pager>((p, f) => p.One(f)),
            2 => swim.OnFailedForGood<Pager>((p, f) => p.OnePerName(f)),
            _ => swim.OnFailedForGood<Pager>((p, f) => p.OnePerFailure(f)),
        }).Use(static async (task, next) =>
        {
            Assert.Empty(task.Headers);
            await next();
            await task.Services.GetRequiredService<Overlaps>().HoldAsync();
        }).Services.AddSingleton<Overlaps>());

        await cluster.Client.SetScheduleAsync<Mailer>("manual", SwimCron.Never, m => m.Bounce(), new() { Attempts = 1 });
        await cluster.Client.TriggerScheduleAsync(new() { Name = "manual" });
        for (var count = 0; count < 3; count++) await cluster.Client.EnqueueAsync<Mailer>(m => m.Once());

        Assert.Equal((4, expected), await Overlaps.OfAsync(cluster));
    }

    [Fact]
    public async Task A_malformed_limit_header_does_not_lose_the_report()
    {
        string[] limits = ["", "1", "0 a:b", "-1 a:b", "99999999999 a:b", "1 $OUTPUT[x]", "1 a:b nothing", "1 a:b key x", "1 a:b key"];
        await using var cluster = Clusters.Mailing(out _, static swim =>
            swim.OnFailedForGood<Alerts>((a, f) => a.Send(f, default!)).Services.AddSingleton<Reports>());

        foreach (var limit in limits)
        {
            var headers = new Dictionary<string, string> { ["swim-report-limit"] = limit };
            await cluster.Client.EnqueueAsync<Mailer>(m => m.Once(), new() { Headers = headers });
        }

        await cluster.SettleAsync();
        Assert.Equal(limits.Length, cluster.Services.GetRequiredService<Reports>().Count);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_report_that_sets_or_triggers_a_schedule_gets_a_warning(bool triggers)
    {
        using var log = new KeptLines();
        await using var cluster = Clusters.Mailing(out _, swim => swim.OnFailedForGood<Pager>((p, f) => p.One(f))
            .Use((task, next) => task.IsFailureReport ? StartAsync(task.Services.GetRequiredService<SwimClient>(), triggers) : next())
            .Services.AddSingleton<ILoggerProvider>(log));
        await StartAsync(cluster.Client, isTrigger: false);
        Assert.DoesNotContain(log.All, static line => line.Event == 2099);

        await cluster.Client.EnqueueAsync<Mailer>(m => m.Once());
        await cluster.SettleAsync();

        Assert.Equal("repair", Assert.Single(log.All, static line => line.Event == 2099)["Schedule"]);

        static Task StartAsync(SwimClient client, bool isTrigger) => isTrigger
            ? client.TriggerScheduleAsync(new() { Name = "repair" })
            : client.SetScheduleAsync<Mailer>("repair", SwimCron.Never, m => m.Send(7));
    }

    private static async Task<HealthReportEntry> HealthAsync(SwimTestCluster cluster) =>
        (await cluster.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["swim-failure-reports"];

    public sealed class Pager(SwimClient client, Journal journal)
    {
        [SwimTask("pager:one", Concurrency = 1)]
        public void One(JobFailure failure) => journal.Add(failure.Name);

        [SwimTask("pager:name", Concurrency = 1, ConcurrencyBy = nameof(JobFailure.Name))]
        public void OnePerName(JobFailure failure) => One(failure);

        [SwimTask("pager:failure", Concurrency = 1, ConcurrencyBy = nameof(failure))]
        public void OnePerFailure(JobFailure failure) => One(failure);

        [SwimTask("pager:forward")]
        public async Task Forward(JobFailure failure)
        {
            journal.Add("report");
            if (journal.Lines.Count < 10) await Relay(failure.Attempts + 1);
        }

        [SwimTask("pager:relay")]
        public async Task Relay(int hops)
        {
            if (hops > 0) await client.StartAsync(Flow.Step((Pager p, int left) => p.Relay(left)), hops - 1);
            else await client.EnqueueAsync<Mailer>(m => m.Once());
        }
    }
}
