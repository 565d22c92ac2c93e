using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Schedules;

/// <summary>Several versions of an application at once, on real nodes.</summary>
[Trait("Speed", "Slow")]
public sealed class RolloutTests
{
    private const string Old = "0 2 1 1 *", New = "0 3 1 1 *";

    [Fact]
    public async Task A_change_takes_effect_when_the_last_old_instance_has_stopped_and_so_does_a_rollback()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        await cluster.UntilAllSeeAsync(2);
        using var client = cluster.Client(0);
        var (first, second) = (await StartAsync(cluster.Address(0), Old), await StartAsync(cluster.Address(1), Old));
        await UntilAsync(client, first, Old);
        await client.PauseScheduleAsync(new() { Name = "digest" });

        await first.App.DisposeAsync();
        var newer = await StartAsync(cluster.Address(0), New);
        await UntilItWaitsAsync(newer);
        Assert.Equal(Old, (await client.GetScheduleAsync(new() { Name = "digest" })).Cron);
        await second.App.DisposeAsync();
        await UntilAsync(client, newer, New);

        var back = await StartAsync(cluster.Address(1), Old);
        await UntilItWaitsAsync(back);
        await newer.App.DisposeAsync();
        await UntilAsync(client, back, Old);
        Assert.True((await client.GetScheduleAsync(new() { Name = "digest" })).Paused);
        await back.App.DisposeAsync();
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Instances_that_are_nodes_agree_too_also_with_TLS()
    {
        var keys = Path.GetTempFileName();
        await File.WriteAllTextAsync(keys, Convert.ToBase64String(System.Security.Cryptography.RandomNumberGenerator.GetBytes(32)));
        string[] closed = ["Swim:Node:Tls=on", $"Swim:Node:KeysFile={keys}"];
        var (oldLog, newLog) = (new KeptLines(), new KeptLines());
        await using var old = await TestApp.NodeAsync(swim => Declare(swim, Old, oldLog), null, closed);
        await UntilAsync(old.Client, new Instance(old, oldLog), Old);
        var seed = (await old.Client.MembersAsync()).Members.Single();

        await using var newer = await TestApp.NodeAsync(
            swim => Declare(swim, New, newLog), null, [.. closed, $"Swim:Node:Seeds=127.0.0.1:{seed.GrpcPort}"]);

        await UntilItWaitsAsync(new Instance(newer, newLog));
        Assert.Equal(Old, (await newer.Client.GetScheduleAsync(new() { Name = "digest" })).Cron);
        File.Delete(keys);
    }

    private static void Declare(SwimBuilder swim, string cron, KeptLines log) => swim.AddTasks<Mailer>()
        .AddSchedule<Mailer>("digest", cron, m => m.Digest(SwimJob.Tick)).Services.AddSingleton<Journal>()
            .AddSingleton<ILoggerProvider>(log);

    // It has told its node what it declares once it is connected.
    private static async Task<Instance> StartAsync(ServerAddress node, string cron)
    {
        var log = new KeptLines();
        var app = await TestApp.WorkerAsync(swim => Declare(swim, cron, log), node);
        await TestCluster.UntilAsync("the worker is connected", () => Task.FromResult(log.All.Any(static line => line.Event == 2011)));
        return new Instance(app, log);
    }

    private static Task UntilAsync(SwimClient client, Instance instance, string cron) => instance.UntilAsync(
        $"the schedule has {cron}", async () => (await client.ListSchedulesAsync(new())).Schedules.Any(one => one.Cron == cron));

    private static Task UntilItWaitsAsync(Instance instance) => instance.UntilAsync("it waits for the other version", () =>
        Task.FromResult(
            instance.Log.All.Any(static line => line.Event == 2022 && line.Text.Contains("differently", StringComparison.Ordinal))));

    private sealed record Instance(TestApp App, KeptLines Log)
    {
        // By itself it would look only each minute.
        public Task UntilAsync(string what, Func<Task<bool>> condition) => TestCluster.UntilAsync(what, () =>
        {
            App.Web.Services.GetRequiredService<ScheduleKeeper>().Wake();
            return condition();
        });
    }
}
