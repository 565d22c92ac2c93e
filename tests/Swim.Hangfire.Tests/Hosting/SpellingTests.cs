using Hangfire.Storage;
using Swim.Hangfire.Recurring;
using Swim.Hangfire.Tests.Conformance;
using Swim.Node;

namespace Swim.Hangfire.Tests.Hosting;

/// <summary>Recurring job IDs that differ only in letter case.</summary>
public sealed class SpellingTests
{
    [Fact]
    public async Task Calls_with_another_spelling_throw_and_change_nothing()
    {
        await using var host = await TestHost.NodeAsync();
        foreach (var id in new[] { "Report", "Report for zoë@example.com" })
        {
            var other = id.ToUpperInvariant();
            Add(host, id);
            Add(host, $"{id}s");
            Action[] calls = [() => Add(host, other), () => host.Recurring.Trigger(other), () => host.Recurring.RemoveIfExists(other)];
            Assert.All(calls, call => Assert.Contains($"write '{id}'", Assert.ThrowsAny<NotSupportedException>(call).Message));
        }

        Assert.Equal(4, IdsOf(host).Count);
        Assert.Null(host.Get<IRecurringJobManagerV2>().TriggerJob("unknown"));
        host.Recurring.RemoveIfExists("unknown");
    }

    [Fact]
    public async Task Two_spellings_that_are_already_stored_remain_separate_jobs()
    {
        await using var host = await TestHost.NodeAsync();
        Add(host, "Report");
        var store = host.Get<RecurringSchedules>().Store;
        var entry = store.Find("Report")!;
        store.Replace(entry with { Payload = entry.Payload with { Id = "report" } });

        host.Recurring.AddOrUpdate("report", () => Work.Nothing(), Cron.Yearly());
        await host.WaitForStateAsync(host.Get<IRecurringJobManagerV2>().TriggerJob("report"), "Succeeded");
        host.Recurring.RemoveIfExists("Report");

        Assert.Equal(["report"], IdsOf(host));
    }

    [Fact]
    public async Task Startup_code_can_keep_removing_the_old_spelling_only_if_it_adds_the_new_one()
    {
        await using var first = await TestHost.NodeAsync();
        Add(first, "report");
        await first.Web.StopAsync();

        await using (var renaming = Build())
        {
            renaming.Recurring.RemoveIfExists("Report");
            Add(renaming, "report");
            Assert.Equal(["report"], IdsOf(await renaming.StartAsync()));
        }

        var removing = Build();
        removing.Recurring.RemoveIfExists("Report");
        Assert.Contains("write 'report'", (await Assert.ThrowsAnyAsync<NotSupportedException>(removing.StartAsync)).Message);

        TestHost Build() => TestHost.Build(
            static services => services.AddHangfire(static _ => { }).AddSwimNode().AddHangfireJobs(static o => o.Allow<TestHost>()),
            $"Swim:Node:Data={first.DataDirectory}");
    }

    private static void Add(TestHost host, string id) => host.Recurring.AddOrUpdate(id, () => Work.Nothing(), Cron.Never());

    private static List<string> IdsOf(TestHost host)
    {
        using var connection = host.Storage.GetConnection();
        return [.. connection.GetRecurringJobs().Select(static job => job.Id)];
    }
}
