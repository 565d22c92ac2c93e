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
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, all) => all.EnableMeasurementEvents(instrument);
        listener.SetMeasurementEventCallback<long>((_, _, tags, _) =>
        {
            foreach (var tag in tags) methods.Enqueue($"{tag.Value}".Split('/')[^1]);
        });
        listener.Start();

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
}
