using Swim.Core.Membership;
using Xunit;

namespace Swim.Core.Tests.Membership;

/// <summary>
/// A node that could not read what is stored does not join: it hears that it shares no version, as the first release logs.
/// </summary>
public sealed class JoiningBelowTests
{
    private readonly VirtualCluster _cluster = new(1) { Level = 1 };

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    [InlineData(2, true)]
    public void A_node_joins_if_it_understands_what_the_cluster_uses(int level, bool joins)
    {
        _cluster.StartMany(3);
        _cluster.Run(TimeSpan.FromSeconds(5));
        foreach (var member in _cluster.Nodes.Values) member.Core.OnLevelRaised(1);
        _cluster.Level = level;
        var newcomer = _cluster.Start(3, seeds: VirtualCluster.AddressOf(0));
        _cluster.Run(TimeSpan.FromSeconds(20));
        Assert.Equal(joins, newcomer.Core.IsReady);
        Assert.Equal(joins, _cluster.Nodes[0].StateOf(3) == MemberState.Alive);
        var refusal = new NoCommonVersion(VirtualCluster.AddressOf(0), PacketVersions.Spoken, PacketVersions.Spoken.Beyond);
        Assert.Equal(joins ? null : refusal, newcomer.Notices.OfType<NoCommonVersion>().FirstOrDefault());
    }

    [Fact]
    public void Nor_does_one_that_a_member_calls_itself()
    {
        _cluster.StartMany(3);
        _cluster.Run(TimeSpan.FromSeconds(5));
        foreach (var member in _cluster.Nodes.Values) member.Core.OnLevelRaised(1);
        _cluster.Level = 0;
        _cluster.Start(4);
        _cluster.Level = 1;
        // It has a seed that runs the earlier program, as after a start with an empty disk.
        _cluster.Start(3, seeds: [VirtualCluster.AddressOf(0), VirtualCluster.AddressOf(4)]);
        _cluster.Nodes[3].Core.OnLevelRaised(1);
        _cluster.Run(TimeSpan.FromSeconds(30));
        Assert.All(Enumerable.Range(0, 3), number => Assert.NotEqual(MemberState.Alive, _cluster.Nodes[number].StateOf(4)));
    }

    [Fact]
    public void One_that_joined_beyond_a_split_stays_a_member()
    {
        _cluster.StartMany(4);
        _cluster.Run(TimeSpan.FromSeconds(5));
        _cluster.IsCut = static (one, other) => one < 2 != other < 2;
        foreach (var number in new[] { 0, 1 }) _cluster.Nodes[number].Core.OnLevelRaised(1);
        _cluster.Level = 0;
        _cluster.Start(4, seeds: VirtualCluster.AddressOf(2));
        _cluster.Run(TimeSpan.FromSeconds(30));
        _cluster.IsCut = static (_, _) => false;
        foreach (var member in _cluster.Nodes.Values) member.Core.OnLevelRaised(1);
        Assert.True(_cluster.RunUntil(() => _cluster.Nodes.Values.All(static node => node.Core.LiveCount == 5), TimeSpan.FromMinutes(2)));
    }
}
