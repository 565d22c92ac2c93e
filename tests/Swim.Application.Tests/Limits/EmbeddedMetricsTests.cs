using System.Diagnostics.Metrics;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node.Embedding;

namespace Swim.Application.Tests.Limits;

public sealed class EmbeddedMetricsTests
{
    [Fact]
    [Trait("Speed", "Slow")]
    public async Task An_embedded_node_publishes_its_waiting_work_on_the_meter()
    {
        await using var app = await TestApp.NodeAsync(static _ => { });
        await app.Client.StartAsync(TestApp.One("mail:send"));
        var meter = app.Web.Services.GetRequiredService<EmbeddedNode>().Started!.Metrics.Meter;
        var values = new Dictionary<string, long>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.IsObservable && instrument.Meter == meter) self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>(
            (instrument, value, labels, _) => values[$"{instrument.Name} {(labels.IsEmpty ? "" : labels[0].Value)}"] = value);
        listener.Start();

        await TestCluster.UntilAsync("the job is overdue", () =>
        {
            listener.RecordObservableInstruments();
            return Task.FromResult(values.GetValueOrDefault("swim_oldest_due_seconds mail") > 0);
        });
        Assert.Equal(1, values["swim_runs_needing_attention no_worker"]);
        Assert.Equal(1, values["swim_pool_tasks_backlog mail"]);
        Assert.Equal(0, values["swim_runs_stuck no_progress"]);
    }
}
