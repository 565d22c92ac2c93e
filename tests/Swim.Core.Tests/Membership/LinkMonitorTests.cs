using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Membership;

public sealed class LinkMonitorTests
{
    private static readonly TimeSpan Fast = TimeSpan.FromMilliseconds(10);

    private readonly VirtualCluster _cluster = new(seed: 5)
    {
        Level = ClusterVersion.Latest,
        Adjust = static setup => setup with { LinkTestPeriod = LinkMonitor.DefaultPeriod },
    };

    // The members that every node considers demoted, or null while the nodes disagree.
    private string? Demoted => _cluster.Nodes.Values.Select(DemotedOn).Distinct().ToList() is [var agreed] ? agreed : null;

    private int BreakCount => _cluster.Nodes.Values.Sum(static node => node.Notices.OfType<LinkBroke>().Count());

    [Theory]
    [InlineData(3, true, true)]
    [InlineData(3, true, false)]
    [InlineData(3, false, true)]
    [InlineData(40, true, false)]
    [InlineData(40, false, true)]
    [Trait("Speed", "Long")]
    public void A_member_that_cannot_call_or_be_called_is_demoted_within_30_seconds(int nodes, bool isInboundCut, bool isOutboundCut)
    {
        Start(nodes);

        Block((from, to) => (isInboundCut && to == 1) || (isOutboundCut && from == 1));

        Assert.True(_cluster.RunUntil(() => Demoted == "1", Seconds(29)), Demoted);
        _cluster.Run(Seconds(60));
        Assert.Equal("1", Demoted);
    }

    [Fact]
    public void A_link_that_drops_only_large_packets_is_broken()
    {
        Start(3);

        _cluster.LinkTestTime = static (from, to, test) => test.IsPadded && (from == 1 || to == 1) ? null : Fast;

        Assert.True(_cluster.RunUntil(() => Demoted == "1", Seconds(55)));
    }

    [Fact]
    public void A_member_recovers_within_seconds_but_needs_a_minute_and_then_two_after_relapses()
    {
        Start(3);

        Assert.InRange(SecondsToRecover(), 3, 12);
        Assert.InRange(SecondsToRecover(), 60, 68);
        Assert.InRange(SecondsToRecover(), 120, 128);

        double SecondsToRecover()
        {
            Block(static (from, to) => from == 1 || to == 1);
            Assert.True(_cluster.RunUntil(() => Demoted == "1", Seconds(30)));
            _cluster.Run(Seconds(10));
            Block(static (_, _) => false);
            var healedTicks = _cluster.Ticks;
            Assert.True(_cluster.RunUntil(() => _cluster.Nodes.Values.All(IsWhole), Seconds(200)));
            return new TimeSpan(_cluster.Ticks - healedTicks).TotalSeconds;
        }
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Members_that_each_work_alone_rejoin_soon_after_the_repair(int nodes)
    {
        Start(nodes);
        Block(static (_, _) => true);
        _cluster.Run(Seconds(45));
        Assert.DoesNotContain(_cluster.Nodes.Values, IsWhole);

        Block(static (_, _) => false);

        Assert.True(_cluster.RunUntil(() => _cluster.Nodes.Values.All(IsWhole), Seconds(12)));
    }

    [Fact]
    public void Two_members_that_reach_only_a_third_leave_the_planning_to_it()
    {
        Start(3);

        _cluster.IsCut = static (from, to) => from + to == 3;
        _cluster.Run(Seconds(40));

        Assert.Equal("", Demoted);
        Assert.All(_cluster.Nodes.Values, static node =>
        {
            var placement = PlacementView.Build(7, 3, node.Core.Self.Id, node.Core.Members, null);
            Assert.All(
                Enumerable.Range(0, Buckets.Count), bucket => Assert.Equal(VirtualCluster.IdOf(0), placement.ActingOwners(bucket)[0]));
        });
    }

    [Theory]
    [InlineData(2)]
    [InlineData(5)]
    public void Members_that_are_all_cut_off_work_as_in_a_partition(int nodes)
    {
        Start(nodes);

        Block(static (_, _) => true);
        _cluster.Run(Seconds(40));

        Assert.Equal("", Demoted);
        Assert.All(_cluster.Nodes.Values, static node =>
            Assert.Empty(PlacementView.Build(7, 3, node.Core.Self.Id, node.Core.Members, null).LivePeers));
    }

    [Theory]
    [InlineData(14)]
    [InlineData(20)]
    [InlineData(29)]
    public void A_partition_breaks_no_link(int seconds)
    {
        Start(5);

        _cluster.IsCut = static (from, to) => (from == 1) != (to == 1);
        _cluster.Run(Seconds(seconds));
        _cluster.IsCut = static (_, _) => false;
        _cluster.Run(Seconds(30));

        Assert.Equal(0, BreakCount);
    }

    [Fact]
    public void A_slow_link_is_not_broken()
    {
        Start(3);

        _cluster.LinkTestTime = static (_, _, _) => Seconds(11);
        _cluster.Run(Seconds(120));

        Assert.Equal(0, BreakCount);
    }

    [Fact]
    public void A_member_whose_thread_pool_is_overloaded_is_not_demoted()
    {
        Start(3);
        var (overloaded, endTicks) = (_cluster.Nodes[1], _cluster.Ticks + Seconds(40).Ticks);

        // Its calls all complete when the overload ends.
        _cluster.LinkTestTime = (from, to, _) =>
            from == 1 || to == 1 ? new TimeSpan(Math.Max(endTicks - _cluster.Ticks, Fast.Ticks)) : Fast;
        for (var second = 0; second < 100; second++)
        {
            if (second is >= 3 and < 40) _cluster.Do(overloaded, (now, _) => overloaded.Core.OnHostOverloaded(now));
            _cluster.Run(Seconds(1));
            Assert.Equal("", Demoted);
        }

        Assert.All(_cluster.Nodes.Values, static node => Assert.True(IsWhole(node)));
    }

    [Fact]
    public void A_member_is_not_demoted_after_an_overload_that_has_closed_its_connections()
    {
        Start(3);
        var overloaded = _cluster.Nodes[1];

        Block(static (from, to) => from == 1 || to == 1);
        for (var second = 0; second < 130; second++)
        {
            if (second is >= 3 and < 30) _cluster.Do(overloaded, (now, _) => overloaded.Core.OnHostOverloaded(now));
            if (second == 30) Block(static (_, _) => false);
            _cluster.Run(Seconds(1));
            Assert.Equal("", Demoted);
        }

        Assert.All(_cluster.Nodes.Values, static node => Assert.True(IsWhole(node)));
    }

    [Fact]
    public void Links_are_only_reported_if_a_member_opts_out()
    {
        var usual = _cluster.Adjust;
        _cluster.Adjust = setup => setup.Id != VirtualCluster.IdOf(0)
            ? usual(setup)
            : usual(setup with { Meta = setup.Meta with { Links = new LinkReport { IsAdvisory = true } } });
        Start(3);

        Block(static (from, to) => from == 1 || to == 1);
        _cluster.Run(Seconds(40));

        var connectivity = new Connectivity(_cluster.Nodes[2].Core.Members);
        Assert.Equal((4, true), (connectivity.BrokenLinks.Count, connectivity.IsWhole));
    }

    [Fact]
    public void A_healthy_node_tests_two_links_in_each_round_however_large_the_cluster_is()
    {
        Start(40);
        var before = _cluster.Nodes[7].LinkTests;

        _cluster.Run(Seconds(60));

        Assert.Equal(40, _cluster.Nodes[7].LinkTests - before);
    }

    [Fact]
    public void A_report_is_shortened_to_fit_and_survives_its_encoding()
    {
        var large = Samples.Meta(1) with { Name = new string('n', 200), Zone = new string('z', 230) };
        var links = Enumerable.Range(1, LinkReport.LinksMax)
            .Select(static number => new BrokenLink(new NodeId(ulong.MaxValue - (ulong)number), LinkError.Clock, IsLasting: true));

        var meta = large.WithLinks(new LinkReport { IsCutOff = true, Broken = [.. links] });

        Assert.InRange(meta.Links.Broken.Count, 1, LinkReport.LinksMax - 1);
        Assert.True(meta.Links is { IsCutOff: true, IsTruncated: true });
        Assert.True(RecordCodec.TryDecodeMeta(RecordCodec.EncodeMeta(meta), out var decoded));
        Assert.Equal(meta, decoded);
    }

    private static TimeSpan Seconds(int count) => TimeSpan.FromSeconds(count);

    private static bool IsWhole(VirtualNode node) => new Connectivity(node.Core.Members) is { IsWhole: true, BrokenLinks: [] };

    private string DemotedOn(VirtualNode node)
    {
        var connectivity = new Connectivity(node.Core.Members);
        return string.Join(' ', _cluster.Nodes.Keys.Where(number => connectivity.IsDemoted(VirtualCluster.IdOf(number))));
    }

    private void Start(int nodes)
    {
        _cluster.StartMany(nodes);
        _cluster.Run(Seconds(20));
    }

    private void Block(Func<int, int, bool> isBlocked) => _cluster.LinkTestTime = (from, to, _) => isBlocked(from, to) ? null : Fast;
}
