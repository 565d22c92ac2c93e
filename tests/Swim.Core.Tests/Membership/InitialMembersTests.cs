using Swim.Core.Membership;
using Xunit;

namespace Swim.Core.Tests.Membership;

/// <summary>Nodes that all start with the same options, and find each other by one name.</summary>
public sealed class InitialMembersTests
{
    private const string Name = "all:1";
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private readonly VirtualCluster _cluster = new(1);

    [Fact]
    public void Nobody_serves_before_so_many_know_each_other_and_then_all_do_within_seconds()
    {
        Start(3, 0, 1);
        _cluster.Run(Minute);
        Assert.All(_cluster.Nodes.Values, static node => Assert.Equal((2, false), (node.Core.LiveCount, node.Core.IsReady)));
        Start(3, 2);
        Assert.True(_cluster.RunUntil(() => _cluster.Nodes.Values.All(static node => node.Core.IsReady), TimeSpan.FromSeconds(4)));
    }

    [Fact]
    public void Dead_members_count()
    {
        Start(3, 0, 1, 2);
        _cluster.Run(Minute);
        _cluster.Crash(1);
        _cluster.Crash(2);
        _cluster.Run(Minute);
        Start(3, 3);
        _cluster.Run(TimeSpan.FromSeconds(1));
        Assert.True(_cluster.Nodes[3].Core.IsReady);
    }

    [Fact]
    public void A_node_that_has_left_waits_for_a_member_even_without_seeds()
    {
        var meta = new MemberMeta("n2", "h2", 1, 0, 3, "", 1);
        MemberRecord[] known =
            [new(VirtualCluster.IdOf(1), 1, 1, MemberState.Left, meta), new(VirtualCluster.IdOf(2), 1, 0, MemberState.Alive, meta)];
        _cluster.Adjust = setup => setup.Id == known[0].Id ? setup with { WasMember = true, Known = known } : setup;
        var returned = _cluster.Start(1, epoch: 2);
        _cluster.Run(TimeSpan.FromSeconds(30));
        Assert.False(returned.Core.IsReady);

        _cluster.Start(2, epoch: 2);
        _cluster.Run(TimeSpan.FromSeconds(60));

        Assert.True(returned.Core.IsReady);
    }

    [Fact]
    public void A_node_that_was_a_member_waits_for_nobody()
    {
        _cluster.Adjust = static setup => setup with { InitialMembers = 3, WasMember = true };
        _cluster.Names[Name] = [0];
        Assert.True(_cluster.Start(0, seeds: Name).Core.IsReady);
    }

    [Theory]
    [InlineData(1, true, true)]
    [InlineData(1, false, false)]
    [InlineData(1, null, false)]
    [InlineData(3, true, false)]
    [InlineData(0, true, false)]
    public void It_serves_alone_only_if_one_is_enough_and_the_name_lists_nobody_else(int count, bool? isOnlySelf, bool serves)
    {
        _cluster.SeedListOf = _ => isOnlySelf is { } only ? new SeedList(new HashSet<string>(), only) : null;
        Start(count, 0);
        _cluster.Run(Minute);
        Assert.Equal(serves, _cluster.Nodes[0].Core.IsReady);
    }

    [Fact]
    public void A_name_that_appears_late_is_noticed_within_seconds()
    {
        Start(1, 0);
        _cluster.Run(Minute);
        _cluster.SeedListOf = static _ => new SeedList(new HashSet<string>(), IsOnlySelf: true);
        Assert.True(_cluster.RunUntil(() => _cluster.Nodes[0].Core.IsReady, TimeSpan.FromSeconds(2)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void New_nodes_wait_a_minute_for_an_instance_that_is_listed_and_silent(bool advertiseNames)
    {
        ListInstances(3, advertiseNames);
        Start(1, 0, 1);
        _cluster.Run(Minute - TimeSpan.FromSeconds(1));
        Assert.All(_cluster.Nodes.Values, static node => Assert.Equal((2, false), (node.Core.LiveCount, node.Core.IsReady)));
        AssertAllServeWithin(5);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void New_nodes_serve_once_the_silent_instance_is_no_longer_listed(bool advertiseNames)
    {
        ListInstances(3, advertiseNames);
        Start(2, 0, 1);
        _cluster.Run(TimeSpan.FromSeconds(10));
        ListInstances(2, advertiseNames);
        AssertAllServeWithin(2);
    }

    [Fact]
    public void A_node_that_meets_a_serving_member_waits_for_no_other_instance()
    {
        ListInstances(2);
        Start(2, 0, 1);
        AssertAllServeWithin(2);
        ListInstances(5);
        Start(2, 2);
        AssertAllServeWithin(2);
    }

    private void ListInstances(int count, bool advertiseNames = false)
    {
        var addresses = Enumerable.Range(0, count).Select(number => advertiseNames ? $"10.0.0.{number}:1" : VirtualCluster.AddressOf(number));
        _cluster.SeedListOf = _ => new SeedList(addresses.ToHashSet(), IsOnlySelf: false);
    }

    private void AssertAllServeWithin(int seconds) =>
        Assert.True(_cluster.RunUntil(() => _cluster.Nodes.Values.All(static node => node.Core.IsReady), TimeSpan.FromSeconds(seconds)));

    private void Start(int initialMembers, params int[] numbers)
    {
        _cluster.Adjust = setup => setup with { InitialMembers = initialMembers };
        _cluster.Names[Name] = [.. _cluster.Nodes.Keys, .. numbers];
        foreach (var number in numbers) _cluster.Start(number, seeds: Name);
    }
}
