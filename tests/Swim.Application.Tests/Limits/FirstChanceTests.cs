using System.Diagnostics.Metrics;
using Swim.Node.Observability;

namespace Swim.Application.Tests.Limits;

public sealed class FirstChanceTests
{
    [Fact]
    public void The_exception_counter_survives_missing_event_arguments_and_keeps_counting()
    {
        var counted = 0L;
        using var meter = new Meter("test");
        using var scrape = new PrometheusScrape(meter);
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "dotnet.exceptions") self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, count, tags, _) =>
        {
            if (tags is [{ Value: nameof(RankException) }]) counted += count;
        });
        listener.Start();

        RuntimeMetricsGuard.FindSubscribers()!(null, null!);
        Assert.Throws<RankException>(void () => throw new RankException());

        Assert.Equal(1, counted);
    }
}
