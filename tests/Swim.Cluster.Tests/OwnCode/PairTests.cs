using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Node;
using Xunit;

namespace Swim.Cluster.Tests.OwnCode;

/// <summary>An application with two instances, of which one is stopped.</summary>
[Trait("Speed", "Slow")]
public sealed class PairTests
{
    private const string OldCron = "0 2 1 1 *";
    private const string NewCron = "0 3 1 1 *";

    [Fact]
    [Trait("Speed", "Long")]
    public async Task The_survivor_changes_its_schedule_reports_the_other_and_is_healthy_after_a_click()
    {
        var old = await StartAsync(OldCron, "Swim:Node:Name=old");
        await UntilCronAsync(old, OldCron);
        await old.Client.PauseScheduleAsync(new() { Name = "digest" });
        var member = (await old.Client.MembersAsync()).Members.Single();
        await using var survivor = await StartAsync(NewCron, $"Swim:Node:Seeds=127.0.0.1:{member.GrpcPort}", "Swim:Node:InitialMembers=2");
        await UntilHealthAsync(survivor, HealthStatus.Healthy);

        await old.DisposeAsync();

        await UntilHealthAsync(survivor, HealthStatus.Degraded);
        Assert.StartsWith("Member old is down.", (await HealthOfAsync(survivor)).Description, StringComparison.Ordinal);
        Assert.Null(await survivor.Client.FindAsync("unused"));
        var schedule = await survivor.Client.GetScheduleAsync(new() { Name = "digest" });
        Assert.Equal((NewCron, true), (schedule.Cron, schedule.Paused));

        await RemoveOnPageAsync(survivor, member.NodeId);

        await UntilHealthAsync(survivor, HealthStatus.Healthy);
    }

    private static async Task RemoveOnPageAsync(TestApp app, string id)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var page = $"{app.Web.Urls.Single()}/swim/?view=cluster";
        Assert.Contains("do=remove-member", await http.GetStringAsync(new Uri(page)), StringComparison.Ordinal);
        var dialog = await http.GetStringAsync(new Uri($"{page}&do=remove-member&on={id}"));
        Assert.Contains("Remove: 1 member", dialog, StringComparison.Ordinal);
        using var form = new FormUrlEncodedContent([new("action", "remove-member"), new("target", id)]);
        using var answer = await http.PostAsync(new Uri(page), form);
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
    }

    private static Task<TestApp> StartAsync(string cron, params string[] settings) => TestApp.NodeAsync(
        swim => swim.AddTasks<Digest>().AddSchedule<Digest>("digest", cron, _ => Digest.Send()),
        static web => web.MapSwim().AllowAnonymous(),
        settings);

    private static async Task<HealthReportEntry> HealthOfAsync(TestApp app) =>
        (await app.Web.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["swim"];

    private static Task UntilHealthAsync(TestApp app, HealthStatus status) =>
        TestCluster.UntilAsync($"it is {status}", async () => (await HealthOfAsync(app)).Status == status);

    private static Task UntilCronAsync(TestApp app, string cron) => TestCluster.UntilAsync(
        $"the schedule has {cron}", async () => (await app.Client.ListSchedulesAsync(new())).Schedules.Any(one => one.Cron == cron));

    private sealed class Digest
    {
        [SwimTask("mail:digest")]
        public static void Send()
        {
        }
    }
}
