namespace Swim.Application.Tests.Incidents;

/// <summary>Rate limits across the restarts of a test cluster's nodes.</summary>
public sealed class RateRestartTests
{
    [Fact]
    public async Task A_restart_neither_resets_nor_lengthens_a_rate_limit()
    {
        await using var app = new MailApp(more: static swim => swim.AddTasks<Quota>());
        await Quota.EnqueueAsync(app.Cluster.Client, 30);
        await app.RunAsync(5);

        for (var restart = 0; restart < 2; restart++)
        {
            await app.Cluster.RestartAsync();
            await app.RunAsync(20);
        }

        Assert.Equal(Quota.PerDay, app.Mail.Sent.Length);
        await app.Cluster.AdvanceAsync(TimeSpan.FromDays(1));
        Assert.Equal(2 * Quota.PerDay, app.Mail.Sent.Length);
        Assert.InRange(app.Mail.Starts.Last().At - app.Mail.Starts.First().At, TimeSpan.FromDays(1), TimeSpan.FromDays(1.001));
    }

    [Fact]
    public async Task A_throttle_survives_a_restart()
    {
        await using var app = new MailApp();
        await app.Jobs.ResumeAsync("mail", "3/h");
        await app.SendManyAsync(10);
        await app.RunAsync(5);

        await app.Cluster.RestartAsync();
        await app.RunAsync(30);

        Assert.Equal(3, app.Mail.Sent.Length);
    }

    [Fact, Trait("Speed", "Long")]
    public async Task A_rate_limit_holds_while_each_node_is_down_in_turn()
    {
        await using var app = new MailApp(nodes: 3, static swim => swim.AddTasks<Quota>());
        await Quota.EnqueueAsync(app.Cluster.Client, 30);
        await app.RunAsync(20);
        Assert.Equal(Quota.PerDay, app.Mail.Sent.Length);

        for (var node = 0; node < 3; node++)
        {
            await app.Cluster.KillAsync(node);
            await app.RunAsync(40);
            await app.Cluster.RestartAsync(node);
            await app.RunAsync(20);
        }

        Assert.Equal(Quota.PerDay, app.Mail.Sent.Length);
    }
}
