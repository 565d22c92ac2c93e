using Swim.Node.Observability;
using Xunit;

namespace Swim.Node.Tests.Observability;

public sealed class PoolSeriesTests
{
    private readonly PoolSeries _series = new();

    [Fact]
    public void The_smallest_pools_beyond_the_limit_are_added_up_and_all_return_to_zero()
    {
        var counts = Enumerable.Range(1, PoolSeries.PoolsMax + 3).ToDictionary(static number => $"p{number}");

        var busy = Measure(counts);
        var idle = Measure([]);

        Assert.Equal((PoolSeries.PoolsMax + 1, 1 + 2 + 3, counts.Values.Sum()), (busy.Count, busy["other"], busy.Values.Sum()));
        Assert.Equal(busy.Keys.Order(), idle.Keys.Order());
        Assert.All(idle.Values, static count => Assert.Equal(0, count));
    }

    [Fact]
    public void Ages_beyond_the_limit_are_combined_by_their_maximum()
    {
        var ages = Enumerable.Range(1, PoolSeries.PoolsMax + 3).ToDictionary(static number => $"p{number}");

        Assert.Equal(3, new PoolSeries(Math.Max).Measure(ages).Single(static series => series.Tags[0].Value is "other").Value);
    }

    [Fact]
    public void An_idle_pool_gives_way_to_a_new_one()
    {
        Measure(Enumerable.Range(1, PoolSeries.PoolsMax).ToDictionary(static number => $"p{number}"));

        var series = Measure(new() { ["mail"] = 7 });

        Assert.Equal((PoolSeries.PoolsMax, 7), (series.Count, series["mail"]));
    }

    private Dictionary<string, long> Measure(Dictionary<string, int> counts) =>
        _series.Measure(counts).ToDictionary(static series => (string)series.Tags[0].Value!, static series => series.Value);
}
