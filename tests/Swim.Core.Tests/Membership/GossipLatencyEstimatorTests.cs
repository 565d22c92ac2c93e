using Swim.Core.Membership;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Membership;

/// <summary>How long the shortest suspicion lasts by what was measured: long enough for an accusation to come to the suspect and its refutation back.</summary>
public sealed class GossipLatencyEstimatorTests
{
    private const int Members = 127;

    private static readonly SwimOptions Options = new();
    private static readonly TimeSpan Unmeasured = Options.SuspicionTimeout(Members);

    private readonly LossMeter _loss = new();
    private readonly GossipLatencyEstimator _spread;
    private long _ticks = 1;

    public GossipLatencyEstimatorTests() => _spread = new GossipLatencyEstimator(Options, _loss);

    [Fact]
    public void Without_enough_measurements_the_options_say()
    {
        Agree(24);
        Assert.Equal(Unmeasured, Min());
        Agree(1);
        Assert.True(Min() < Unmeasured);
    }

    [Theory]
    [InlineData(3, 2)]
    [InlineData(127, 3.7)]
    [InlineData(1000, 4.9)]
    public void However_quick_it_is_time_is_left_for_rounds_that_double_and_one_that_is_missed(int members, double seconds)
    {
        Agree(25);
        Assert.Equal(seconds, _spread.SuspicionMin(members, At(0)).TotalSeconds, 3);
    }

    [Fact]
    public void Who_lacks_the_news_lengthens_it_by_twice_the_age_of_the_news()
    {
        Ping(agrees: false, after: TimeSpan.FromSeconds(2.5));
        Agree(24, afterMs: 2_501);
        Assert.Equal(Unmeasured, Min());
        Agree(1, afterMs: 2_501);
        Assert.Equal(TimeSpan.FromSeconds(5.5), Min());
        Agree(74, afterMs: 2_501);
        Assert.Equal(TimeSpan.FromSeconds(5.5), Min());
        Agree(1);
        Assert.Equal(_spread.LowerBound(Members), Min());
    }

    [Fact]
    public void While_one_change_follows_the_other_the_latest_one_tells_nothing_of_those_before()
    {
        for (var i = 0; i < 50; i++) Ping(agrees: false, after: TimeSpan.FromMilliseconds(100));
        Agree(50, afterMs: 100);
        Assert.Equal(Unmeasured, Min());
    }

    [Fact]
    public void It_is_never_longer_than_unmeasured()
    {
        Agree(25);
        Ping(agrees: false, after: (Unmeasured - Options.ProbeTimeout) / 2);
        Assert.Equal(Unmeasured, Min());
    }

    [Fact]
    public void A_ping_long_after_a_change_or_in_its_very_moment_says_nothing()
    {
        for (var i = 0; i < 50; i++) Ping(agrees: true, after: Unmeasured);
        for (var i = 0; i < 50; i++) Ping(agrees: true, after: TimeSpan.Zero);
        Assert.Equal(Unmeasured, Min());
    }

    [Fact]
    public void Where_packets_get_lost_the_options_say()
    {
        Agree(25);
        for (var i = 0; i < 10; i++) _loss.OnProbe(isLost: true);
        Assert.Equal(Unmeasured, Min());
    }

    [Fact]
    public void A_measurement_of_yesterday_no_longer_counts()
    {
        Agree(25);
        Assert.Equal(_spread.LowerBound(Members), _spread.SuspicionMin(Members, At(Options.SpreadKept.Ticks - TimeSpan.TicksPerSecond)));
        Assert.Equal(Unmeasured, _spread.SuspicionMin(Members, At(Options.SpreadKept.Ticks + TimeSpan.TicksPerSecond)));
    }

    [Fact]
    public void One_measurement_of_today_does_not_bring_back_those_of_yesterday()
    {
        Agree(25);
        _ticks += 2 * Options.SpreadKept.Ticks;
        Agree(24);
        Assert.Equal(Unmeasured, Min());
        Agree(1);
        Assert.Equal(_spread.LowerBound(Members), Min());
    }

    [Fact]
    public void Only_a_calm_cluster_of_many_that_has_measured_nothing_wants_news()
    {
        _ticks = Unmeasured.Ticks;
        Assert.True(_spread.NeedsSyntheticUpdate(Members, At(0)));
        Assert.False(_spread.NeedsSyntheticUpdate(32, At(0)));
        Agree(24);
        Assert.False(_spread.NeedsSyntheticUpdate(Members, At(0)));
        Assert.True(_spread.NeedsSyntheticUpdate(Members, At(Unmeasured.Ticks)));
        Agree(1);
        Assert.False(_spread.NeedsSyntheticUpdate(Members, At(Unmeasured.Ticks)));
        Assert.True(_spread.NeedsSyntheticUpdate(Members, At(2 * Options.SpreadKept.Ticks)));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_calm_cluster_of_many_comes_to_know_how_its_news_spreads()
    {
        var cluster = new VirtualCluster(3);
        cluster.StartMany(80);
        cluster.Run(TimeSpan.FromMinutes(5));
        // One that is left over is of no account: whoever ends a suspicion first tells the others.
        Assert.InRange(cluster.Nodes.Values.Count(node => node.Core.SuspicionMin(new Now(cluster.Ticks, 0)) < Options.SuspicionTimeout(80)), 72, 80);
    }

    [Fact]
    public void A_detector_that_does_not_learn_has_fixed_suspicions()
    {
        var spread = new GossipLatencyEstimator(SwimOptions.PlainSwim, _loss);
        spread.OnChange(At(0));
        for (var i = 1; i < 100; i++) spread.OnPing(agrees: true, Members, At(i));
        Assert.Equal(SwimOptions.PlainSwim.SuspicionTimeout(Members), spread.SuspicionMin(Members, At(100)));
    }

    [Fact]
    public void A_core_measures_by_pings_and_not_by_acks()
    {
        var node = OneNode.WithoutNews(20);
        node.Silent.Add(2);
        var before = node.Options.SuspicionTimeout(20);
        node.Run(TimeSpan.FromMinutes(5));
        Assert.Equal(before, node.Core.SuspicionMin(new Now(node.Ticks, 0)));
        node.Hear(Samples.Alive(3) with { Incarnation = 1 });
        for (var i = 0; i < 25; i++)
        {
            node.Run(TimeSpan.FromMilliseconds(10));
            node.PingOfLike(4);
        }

        Assert.True(node.Core.SuspicionMin(new Now(node.Ticks, 0)) < before);
    }

    private TimeSpan Min() => _spread.SuspicionMin(Members, At(0));

    private Now At(long after) => new(_ticks + after, 0);

    private void Agree(int pings, int afterMs = 1)
    {
        for (var i = 0; i < pings; i++) Ping(agrees: true, TimeSpan.FromMilliseconds(afterMs));
    }

    private void Ping(bool agrees, TimeSpan after)
    {
        _spread.OnChange(At(0));
        _ticks += after.Ticks;
        _spread.OnPing(agrees, Members, At(0));
    }
}
