using Swim.Application.Tests.Jobs;

namespace Swim.Application.Tests.Schedules;

public sealed class ScheduleHeaderTests
{
    private static readonly V1.ScheduleRequest Report = new() { Name = "report" };

    [Theory]
    [InlineData("acme", "zenith", false), InlineData("acme", null, false), InlineData(null, "zenith", false)]
    [InlineData("acme", "zenith", true)]
    public async Task A_call_that_would_change_a_header_without_naming_it_changes_nothing(string? owner, string? caller, bool isFlow)
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.AddTenants());
        await SetAsync(cluster, owner, "@yearly");
        await using var scope = cluster.Services.ScopeOf(caller!);
        using var explicitScope = EnqueueScope.Begin(scope.ServiceProvider);
        var options = With("region", "north");

        var error = await Assert.ThrowsAsync<SwimException>(() => isFlow
            ? cluster.Client.SetScheduleAsync("report", "@monthly", Flow.Identity<int>(), 1, options)
            : scope.Jobs().SetScheduleAsync<Mailer>("report", "@monthly", m => m.Send(1), options));
        await scope.Jobs().TriggerScheduleAsync("report");
        await cluster.SettleAsync();

        Assert.Equal(SwimErrorCodes.ScheduleHeadersDiffer, error.Code);
        Assert.Contains("name: 'tenant'.", error.Message);
        Assert.DoesNotContain("acme", error.Message);
        Assert.True(await cluster.Client.GetScheduleAsync(Report) is { Cron: "@yearly", Paused: false });
        Assert.Equal([$"mail:send for {owner ?? "nobody"}"], journal.Attempts());
    }

    [Theory, InlineData("zenith"), InlineData(null)]
    public async Task A_named_header_can_be_changed_or_removed(string? tenant)
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.AddTenants());
        await SetAsync(cluster, "acme", "@yearly");

        await SetAsync(cluster, "admin", "@yearly", With("tenant", tenant));
        await cluster.Client.TriggerScheduleAsync(new() { Name = "report" });
        await cluster.SettleAsync();

        Assert.Equal([$"mail:send for {tenant ?? "nobody"}"], journal.Attempts());
    }

    [Fact]
    public async Task The_culture_and_the_trace_may_differ_between_calls()
    {
        var calls = 0;
        await using var cluster = Clusters.Mailing(out _, swim => swim.AddTenants()
            .OnEnqueue((job, _) => job.Headers["swim-culture"] = job.Headers["traceparent"] = $"{++calls}"));

        await SetAsync(cluster, "acme", "@yearly");
        await SetAsync(cluster, "acme", "@monthly");

        Assert.Equal("@monthly", (await cluster.Client.GetScheduleAsync(Report)).Cron);
    }

    [Fact]
    public async Task Another_tenant_that_changes_only_the_time_keeps_the_headers()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.AddTenants());
        await SetAsync(cluster, "acme", "@yearly");
        await using var scope = cluster.Services.ScopeOf("zenith");

        await scope.Jobs().SetScheduleCronAsync("report", "1 0 * * *");
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(3));

        Assert.Equal(["mail:send for acme"], journal.Attempts());
    }

    [Fact]
    public async Task A_declaration_does_not_take_over_a_schedule_that_has_a_tenant()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.AddSchedule<Mailer>("report", "@monthly", m => m.Send(1)));
        await cluster.SettleAsync();
        await cluster.Client.CreateScheduleAsync(new()
        {
            Name = "report",
            Cron = "@yearly",
            Replace = true,
            Document = """tasks: [{ id: a, tool: "mail:once" }]""",
            Headers = { ["tenant"] = "acme" },
        });

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(3));

        Assert.Equal("@yearly", (await cluster.Client.GetScheduleAsync(Report)).Cron);
    }

    private static ScheduleOptions With(string header, string? value) =>
        new() { Headers = new Dictionary<string, string> { [header] = value! } };

    private static async Task SetAsync(SwimTestCluster cluster, string? tenant, string cron, ScheduleOptions? options = null)
    {
        await using var scope = cluster.Services.ScopeOf(tenant!);
        await scope.Jobs().SetScheduleAsync<Mailer>("report", cron, m => m.Send(1), options);
    }
}
