using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Swim.Client.Jobs;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Startup;
using Swim.Hangfire.Tests.Conformance;

namespace Swim.Hangfire.Tests.Hosting;

/// <summary>Which calls the adapter makes to its node.</summary>
[Trait("Speed", "Slow")]
public sealed class CallCostTests
{
    private const int Count = 20;

    [Fact]
    public async Task Neither_an_ordinary_job_nor_the_statistics_read_a_job()
    {
        await using var host = await TestHost.NodeAsync();
        await Wait.UntilAsync(() => !host.Get<StartupGate>().Holds(storedUnixMs: 0));
        var methods = new ConcurrentQueue<string>();
        using var listener = Record(methods);

        // One at a time, because a job that had to wait for a worker is read again.
        for (var done = 1; done <= Count; done++)
        {
            var workflow = (await host.Swim.FindAsync(JobIds.KeyOf(host.Jobs.Enqueue(() => Work.Nothing()))))!.Id;
            await foreach (var _ in host.Swim.WatchAsync(workflow)) continue;
        }

        var rows = host.Get<ClusterJobs>().RowsListed;
        var statistics = host.Monitor.GetStatistics();
        Assert.Equal((Count, 0, 0), (statistics.Succeeded, statistics.Enqueued, statistics.Processing));
        Assert.Equal(Count, host.Monitor.HourlySucceededJobs().Values.Sum());
        Assert.Equal(rows, host.Get<ClusterJobs>().RowsListed);
        Assert.Contains("GetOverview", methods);
        Assert.DoesNotContain("GetWorkflow", methods);
    }

    [Fact]
    public async Task Adding_recurring_jobs_causes_no_failed_call_and_counting_them_reads_none()
    {
        await using var host = await TestHost.NodeAsync();
        await Wait.UntilAsync(() => !host.Get<StartupGate>().Holds(storedUnixMs: 0));
        var tags = new ConcurrentQueue<string>();
        using var listener = Record(tags);
        string[] ids = ["daily report", "hourly report", "plain", "removed"];
        foreach (var id in ids) host.Recurring.AddOrUpdate(id, () => Work.Nothing(), Cron.Never());
        Assert.Contains("GetSchedule", tags);
        Assert.DoesNotContain("NotFound", tags);
        using var connection = host.Storage.GetConnection();
        Assert.Equal(ids, connection.GetAllItemsFromSet("recurring-jobs").Order(StringComparer.Ordinal));

        host.Recurring.RemoveIfExists("removed");
        host.Recurring.RemoveIfExists("hourly report");
        tags.Clear();
        Assert.Equal(2, host.Monitor.GetStatistics().Recurring);
        Assert.DoesNotContain("GetSchedule", tags);
    }

    // Records the method and the status of each call, from the node's metrics.
    private static MeterListener Record(ConcurrentQueue<string> values)
    {
        var listener = new MeterListener { InstrumentPublished = static (instrument, all) => all.EnableMeasurementEvents(instrument) };
        listener.SetMeasurementEventCallback<long>((_, _, tags, _) =>
        {
            if (tags is not [{ Key: "method" }, ..]) return;
            foreach (var tag in tags) values.Enqueue($"{tag.Value}".Split('/')[^1]);
        });
        listener.Start();
        return listener;
    }
}
