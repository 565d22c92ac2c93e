using Microsoft.AspNetCore.Http;
using Swim.Node.Web;
using Swim.Node.Web.Screens;
using Swim.V1;
using Xunit;

namespace Swim.Node.Tests.Web;

/// <summary>Tests how the dashboard combines what the members report.</summary>
public sealed class ClusterStatisticsTests
{
    private const long Minute = TimeSpan.MillisecondsPerMinute, Day = TimeSpan.MillisecondsPerDay;
    private const long Noon = (20_000 * Day) + (Day / 2);

    [Fact]
    public void The_counts_of_all_members_are_added_up_over_a_day()
    {
        var statistics = Combine(2, Report(0, Noon - Day, 3), Report(1, Noon - Day, 4));

        var (points, handler) = (statistics.Trend.Points, Assert.Single(statistics.Handlers));
        Assert.Equal((96, Noon - Day + (15 * Minute), new TrendPoint(Noon, 7, 2, 7)), (points.Count, points[0].StartUnixMs, points[^1]));
        Assert.Equal((7L, 70L, 4L), (handler.Succeeded, handler.TotalDurationMs, handler.MaxDurationMs));
        Assert.Empty(statistics.Trend.Gaps);
    }

    [Fact]
    public void Each_member_whose_counts_are_missing_is_named_with_the_reason()
    {
        var statistics = Combine(
            5, Report(0, Noon - Day, 3), Report(1, Noon - Minute, 4), new() { NodeId = "3", Problem = "It does not answer." });

        Assert.Equal(7, statistics.Handlers[0].Succeeded);
        Assert.Equal(
            [
                "The counts of n2, n3, n4 are missing: no report was received.",
                "Counts are incomplete before 11:59:00, when n1 started counting.",
            ],
            statistics.Trend.Gaps);
    }

    [Theory, InlineData(14, "15m"), InlineData(15, "1d")]
    public void The_charts_cover_a_day_once_the_cluster_has_counted_for_15_minutes(int minutes, string expected)
    {
        var statistics = Combine(1, Report(0, Noon - (minutes * Minute), 1));
        var overview = new GetOverviewResponse { Slots = { new OverviewSlot() } };

        Assert.Equal(expected, Trend.Choose(null, statistics, overview)!.Period.Name);
        Assert.Equal(ChartPeriod.Day, Trend.Choose(ChartPeriod.Day, statistics, overview)!.Period);
    }

    [Fact]
    public void The_header_does_not_count_a_suspect_as_seen()
    {
        Member[] members =
            [new() { Self = true, State = MemberState.Alive }, new() { State = MemberState.Suspect }, new() { State = MemberState.Dead }];

        Assert.Equal(new Look("This node sees 1 of 3", "bad", "alert"), Look.Of(members, hasBrokenLinks: false));
    }

    private static ClusterStatistics Combine(int members, params NodeReport[] reports) => ClusterStatistics.Of(
        ChartPeriod.Day, [.. Enumerable.Range(0, members).Select(static index => new Member { NodeId = $"{index}", Name = $"n{index}" })],
        reports, PageClock.Of(new DefaultHttpContext().Request, Noon));

    private static NodeReport Report(int node, long sinceMs, long count) => new()
    {
        NodeId = $"{node}",
        Statistics = new()
        {
            SinceUnixMs = sinceMs,
            Intervals = { new StatisticsInterval { StartUnixMs = Noon, Succeeded = count, Failed = 1, PeakBacklog = count } },
            Handlers = { new HandlerStatistics { Tool = "a:b", Succeeded = count, TotalDurationMs = 10 * count, MaxDurationMs = count } },
        },
    };
}
