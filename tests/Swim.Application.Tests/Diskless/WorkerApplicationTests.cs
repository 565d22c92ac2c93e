using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Application.Tests.Outbox;
using Swim.Client.Security;
using Swim.EntityFrameworkCore;

namespace Swim.Application.Tests.Diskless;

/// <summary>An application that was written for an embedded node, after its registration has been changed to a worker.</summary>
[Collection(nameof(Databases)), Trait("Speed", "Slow")]
public sealed class WorkerApplicationTests(SeparateCluster cluster, Databases databases) : IClassFixture<SeparateCluster>
{
    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, Trait("Speed", "Long")]
    public async Task It_starts_while_the_cluster_is_down_and_catches_up(string kind)
    {
        using var port = new PortRelay();
        var connection = await databases.NewAsync(kind);
        await using var app = new DisklessApp([port.Address], cluster.Token("submit shop:* mail:* serve=shop serve=mail"), swim =>
            Shops.Add(swim.AddTasks<Mailer>().AddSchedule<Mailer>($"declared-{kind}", "@daily", m => m.Send(1)), connection));
        await app.StartAsync();
        await using var scope = app.Web.Services.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<ShopDb>();
        await db.OrderAsync();
        // After a long outage, the next failure postpones the row by ten minutes.
        await db.Outbox.ExecuteUpdateAsync(static set => set.SetProperty(static row => row.Failures, 20));
        await DisklessApp.UntilAsync(async () =>
        {
            var soon = DateTimeOffset.UtcNow.AddMinutes(5).ToUnixTimeMilliseconds();
            return await db.Outbox.AnyAsync(row => row.DueUnixMs > soon);
        });
        Assert.Contains($"No node answers at {port.Address}", (await app.HealthAsync()).Entries["swim"].Description);

        port.Open(cluster.Address);

        await DisklessApp.UntilAsync(() => db.Shipments.AnyAsync());
        await DisklessApp.UntilAsync(async () => (await app.HealthAsync()).Status == HealthStatus.Healthy);
        await DisklessApp.UntilAsync(
            async () => (await cluster.Admin.ListSchedulesAsync(new() { NameContains = kind })).Schedules.Count == 1);
        Assert.Empty(app.Logged(2170).Concat(app.Logged(2171)));
    }

    [Fact]
    public async Task A_schedule_change_fails_while_the_cluster_is_down()
    {
        using var port = new PortRelay();
        await using var app = new DisklessApp([port.Address], cluster.Token("admin"), static swim =>
            swim.AddTasks<Mailer>().Services.AddSwimClient(static options => options.RoundsMax = 1));

        await Assert.ThrowsAsync<SwimException>(() => app.Client.SetScheduleAsync<Mailer>("early", "@daily", m => m.Send(1)));
        await Assert.ThrowsAsync<SwimException>(() => app.Client.RemoveScheduleIfExistsAsync("early"));
        await app.StartAsync();

        await Assert.ThrowsAsync<SwimException>(() => app.Client.SetScheduleAsync<Mailer>("late", "@daily", m => m.Send(1)));
        Assert.Equal(HealthStatus.Unhealthy, Assert.Single((await app.HealthAsync()).Entries).Value.Status);
    }

    [Fact]
    public async Task It_starts_with_a_schedule_for_a_handler_that_the_workers_of_its_pool_lack_so_far()
    {
        await using var old = new DisklessApp([cluster.Address], cluster.Token("admin"), static swim => swim.AddTasks<Mailer>());
        await old.StartAsync();
        await DisklessApp.UntilAsync(async () => (await old.HealthAsync()).Status == HealthStatus.Healthy);
        await using var next = new DisklessApp([cluster.Address], cluster.Token("admin"), static swim =>
            swim.AddSchedule<IDigests>("digest", "@yearly", digests => digests.Send()).Services.AddRemoteTasks<IDigests>());

        await next.StartAsync();

        Assert.True(next.Web.Lifetime.ApplicationStarted.IsCancellationRequested);
    }

    [Fact]
    public async Task Its_schedules_count_as_declared_while_it_runs_even_without_handlers()
    {
        await using (var app = new DisklessApp([cluster.Address], cluster.Token("submit mail:*"), static swim =>
            swim.AddSchedule<IDigests>("caller", "@yearly", digests => digests.Send()).Services.AddRemoteTasks<IDigests>()))
        {
            await app.StartAsync();
            await DisklessApp.UntilAsync(IsDeclaredAsync);
        }

        await DisklessApp.UntilAsync(async () => !await IsDeclaredAsync());

        async Task<bool> IsDeclaredAsync() =>
            (await cluster.Admin.ListDeclarationsAsync("default", default)).Schedules.Any(static schedule => schedule.Name == "caller");
    }

    [Fact]
    public async Task It_does_not_start_with_a_schedule_that_its_node_rejects()
    {
        await using var app = new DisklessApp([cluster.Address], cluster.Token("admin"), static swim =>
            swim.AddTasks<Mailer>().AddSchedule<Mailer>("weekdays", "0 0 9 ? * 2-6", m => m.Send(1)));

        Assert.Contains("0 0 9 ? * MON-FRI", (await Assert.ThrowsAsync<InvalidOperationException>(app.StartAsync)).Message);
    }

    [Fact]
    public async Task The_settings_of_a_node_get_a_warning_and_create_no_directory()
    {
        var data = Path.Combine(Path.GetTempPath(), $"swim-{Guid.NewGuid():N}");
        await using var app = new DisklessApp(
            [cluster.Address], cluster.Token("read"), static swim => swim.DiscoverThrough<ShopDb>("shop"),
            $"Swim:Node:Data={data}", "Swim:Node:Seeds:0=a", "Swim:Node:Bind=", "SWIM_KEYS=secret");

        await app.StartAsync();

        Assert.Contains(": Swim:Node:Data, Swim:Node:Seeds, SWIM_KEYS, DiscoverThrough.", Assert.Single(app.Logged(2170)));
        Assert.False(Directory.Exists(data));
    }

    [Theory, InlineData("read", HealthStatus.Healthy), InlineData("serve=mail", HealthStatus.Unhealthy)]
    public async Task An_application_without_handlers_starts_and_checks_the_cluster(string grants, HealthStatus status)
    {
        await using var app = new DisklessApp([cluster.Address], cluster.Token(grants));

        await app.StartAsync();

        await DisklessApp.UntilAsync(async () => (await app.HealthAsync()).Status == status);
        Assert.Single(app.Logged(2172));
    }

    [Fact]
    public async Task The_log_and_the_health_check_name_the_missing_grants()
    {
        await using var app = new DisklessApp([cluster.Address], cluster.Token("read serve=shop"), static swim =>
            swim.AddTasks<Mailer>().AddSchedule<Mailer>("denied", "@daily", m => m.Send(1)));

        await app.StartAsync();

        Assert.Contains("lacks 'submit mail:* serve=mail'", Assert.Single(app.Logged(2171)));
        await DisklessApp.UntilAsync(async () =>
            (await app.HealthAsync()).Entries["swim"].Description!.Contains("needs the grant serve=mail", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("admin", true, "")]
    [InlineData("none serve=a serve=b", false, "")]
    [InlineData("none serve=a", false, "serve=b")]
    [InlineData("submit@team a:x a:y b:* serve=*", true, "")]
    [InlineData("operate a:x serve=a", true, "a:* b:* serve=b")]
    public void Only_missing_grants_are_listed(string grants, bool enqueues, string missing) =>
        Assert.Equal(missing, string.Join(' ', GrantWarnings.FindMissing(grants, ["a:x", "a:y", "b:z"], enqueues)));

    public interface IDigests
    {
        [SwimTask("mail:digest")]
        void Send();
    }
}
