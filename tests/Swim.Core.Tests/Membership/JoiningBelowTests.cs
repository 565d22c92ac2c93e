using Swim.Core.Contract;
using Swim.Core.Membership;
using Xunit;

namespace Swim.Core.Tests.Membership;

/// <summary>Nodes below the cluster's language level. Membership only compares levels, so these tests use 0, 1 and 2.</summary>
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
        foreach (var member in _cluster.Nodes.Values) Raise(member);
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
        foreach (var member in _cluster.Nodes.Values) Raise(member);
        _cluster.Level = 0;
        _cluster.Start(4);
        _cluster.Level = 1;
        // It has a seed that runs the earlier program, as after a start with an empty disk.
        _cluster.Start(3, seeds: [VirtualCluster.AddressOf(0), VirtualCluster.AddressOf(4)]);
        Raise(_cluster.Nodes[3]);
        _cluster.Run(TimeSpan.FromSeconds(30));
        Assert.All(Enumerable.Range(0, 3), number => Assert.NotEqual(MemberState.Alive, _cluster.Nodes[number].StateOf(4)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_downgraded_member_is_rejected_until_it_is_upgraded_again(bool wasSeenDead)
    {
        _cluster.StartMany(3);
        _cluster.Run(TimeSpan.FromSeconds(5));
        var (others, known) = (new[] { _cluster.Nodes[0], _cluster.Nodes[1] }, _cluster.Nodes[2].Core.Members);
        foreach (var member in others) Raise(member);
        _cluster.Crash(2);
        if (wasSeenDead) _cluster.Run(TimeSpan.FromSeconds(30));

        _cluster.Level = 0;
        var downgraded = _cluster.Start(2, epoch: 2, known: known);
        _cluster.Run(TimeSpan.FromMinutes(2));

        Assert.All(others, static member => Assert.Equal((MemberState.Dead, 2), (member.StateOf(2), member.Core.LiveCount)));
        Assert.All(others, static member => Assert.Equal("n2", Assert.Single(member.Notices.OfType<MemberOutdated>()).Name));
        Assert.NotEmpty(downgraded.Notices.OfType<NoCommonVersion>());

        _cluster.Crash(2);
        _cluster.Level = 1;
        _cluster.Start(2, epoch: 3, known: downgraded.Core.Members);
        Assert.True(_cluster.RunUntil(() => _cluster.Nodes.Values.All(static node => node.Core.LiveCount == 3), TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public void A_member_may_be_downgraded_to_the_level_that_the_cluster_uses()
    {
        _cluster.Level = 2;
        _cluster.StartMany(3);
        _cluster.Run(TimeSpan.FromSeconds(5));
        foreach (var member in _cluster.Nodes.Values) Raise(member);
        var known = _cluster.Nodes[2].Core.Members;
        _cluster.Crash(2);

        _cluster.Level = 1;
        _cluster.Start(2, epoch: 2, known: known);
        _cluster.Run(TimeSpan.FromSeconds(30));

        var record = _cluster.Nodes[0].Core.Members.Members[VirtualCluster.IdOf(2)];
        Assert.Equal((MemberState.Alive, 1), (record.State, record.Meta.Level));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_that_joined_beyond_a_split_counts_as_dead_until_it_is_upgraded(bool hasItsSideRisen)
    {
        _cluster.StartMany(4);
        _cluster.Run(TimeSpan.FromSeconds(5));
        _cluster.IsCut = static (one, other) => one < 2 != other < 2;
        foreach (var number in new[] { 0, 1 }) Raise(_cluster.Nodes[number]);
        _cluster.Level = 0;
        var older = _cluster.Start(4, seeds: VirtualCluster.AddressOf(2));
        _cluster.Run(TimeSpan.FromSeconds(30));
        _cluster.IsCut = static (_, _) => false;

        // Members that don't know the level keep reporting that the node is alive.
        var risen = Enumerable.Range(0, hasItsSideRisen ? 4 : 2).Select(number => _cluster.Nodes[number]).ToList();
        risen.ForEach(Raise);
        _cluster.Run(TimeSpan.FromMinutes(2));
        var incarnation = older.Core.Self.Incarnation;
        _cluster.Run(TimeSpan.FromMinutes(1));

        Assert.All(risen, static member => Assert.Equal((MemberState.Dead, 4), (member.StateOf(4), member.Core.LiveCount)));
        Assert.All(risen, static member => Assert.Equal("n4", Assert.Single(member.Notices.OfType<MemberOutdated>()).Name));
        Assert.InRange(older.Core.Self.Incarnation - incarnation, 0UL, 10UL);

        _cluster.Crash(4);
        _cluster.Level = 1;
        _cluster.Start(4, epoch: 2, known: older.Core.Members);
        AssertAllAreUp();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void After_all_nodes_have_stopped_the_older_members_count_as_dead_until_they_return_upgraded(ulong epoch)
    {
        var known = StopOlderCluster();
        var first = _cluster.Start(0, epoch: 2, known: known);
        _cluster.Run(TimeSpan.FromSeconds(30));
        Assert.Equal((MemberState.Dead, MemberState.Dead), (first.StateOf(1), first.StateOf(2)));

        // Epoch 1 is that of a directory that was restored from an earlier copy.
        _cluster.Start(1, epoch, known: known);
        _cluster.Start(2, epoch, known: known);

        AssertAllAreUp();
        Assert.All(_cluster.Nodes.Values, static node => Assert.Empty(node.Notices.OfType<MemberOutdated>()));
    }

    [Fact]
    public void An_older_member_that_returns_without_an_upgrade_is_reported_and_can_be_removed()
    {
        var known = StopOlderCluster();
        var upgraded = _cluster.Start(0, epoch: 2, known: known);
        (_cluster.Level, _cluster.Adjust) = (0, static usual => usual);
        _cluster.Start(1, epoch: 2, known: known);
        _cluster.Run(TimeSpan.FromMinutes(1));
        Assert.Equal(MemberState.Dead, upgraded.StateOf(1));
        Assert.Equal(new MemberOutdated(VirtualCluster.IdOf(1), "n1", 0, 1), Assert.Single(upgraded.Notices.OfType<MemberOutdated>()));

        _cluster.Do(upgraded, (now, outbox) => upgraded.Core.OnRemovals(now, [KeyValuePair.Create(VirtualCluster.IdOf(1), 1UL)], outbox));
        _cluster.Run(TimeSpan.FromMinutes(1));

        Assert.Equal(MemberState.Left, upgraded.StateOf(1));
    }

    [Fact]
    public void A_probe_learns_the_level_and_changes_nothing()
    {
        var node = _cluster.Start(0);
        var (probe, before) = (new LevelProbe(VirtualCluster.IdOf(9), clusterId: 7), node.Core.Fingerprint);
        var outbox = new Outbox();

        _cluster.Do(node, (now, _) => node.Core.OnPushPullRequest(now, probe.Request, requestId: 1, outbox));

        Assert.Equal(1, probe.Read(Assert.Single(outbox.Items.OfType<AnswerPushPull>()).Body)?.Level);
        Assert.Equal(before, node.Core.Fingerprint);
    }

    // Returns the members that the nodes have saved. Nodes that start afterward have level 1, and require it.
    private MembersSnapshot StopOlderCluster()
    {
        _cluster.Level = 0;
        _cluster.StartMany(3);
        _cluster.Run(TimeSpan.FromSeconds(5));
        var known = _cluster.Nodes[0].Core.Members;
        for (var number = 0; number < 3; number++) _cluster.Crash(number);
        (_cluster.Level, _cluster.Adjust) = (1, static usual => usual with { ClusterLevel = 1 });
        return known;
    }

    private void Raise(VirtualNode node) => _cluster.Do(node, (now, outbox) => node.Core.OnLevelRaised(now, 1, outbox));

    private void AssertAllAreUp() => Assert.True(_cluster.RunUntil(
        () => _cluster.Nodes.Values.All(node => node.Core.LiveCount == _cluster.Nodes.Count), TimeSpan.FromMinutes(2)));
}
