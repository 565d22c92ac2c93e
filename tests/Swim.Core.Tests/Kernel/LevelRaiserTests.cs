using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Xunit;

namespace Swim.Core.Tests.Kernel;

/// <summary>The automatic raise of the language level, with a countdown of 100 seconds instead of a week.</summary>
public sealed class LevelRaiserTests
{
    private const int Newest = ClusterVersion.Latest, Older = ClusterVersion.Minimum;

    private const string Job = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":7}}]}""";

    private readonly HashSet<int> _older = [], _holding = [];

    private LevelRaising _settings = new()
    {
        FoundingDelay = TimeSpan.FromSeconds(20),
        UpgradeDelay = TimeSpan.FromSeconds(100),
        Step = TimeSpan.FromSeconds(5),
    };

    [Fact]
    public void A_new_node_that_cannot_find_peers_has_the_newest_level_before_its_first_command()
    {
        _settings = _settings with { FoundingDelay = TimeSpan.Zero };
        AssertLevel(Newest, Start(1));
    }

    [Fact]
    public void A_new_cluster_reaches_the_newest_level_after_the_founding_delay()
    {
        var cluster = Start(3);
        AssertRisesIn(cluster, seconds: 20);
        Assert.DoesNotContain(cluster.Notices, static notice => notice is LevelWillRise or LevelReached);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_new_cluster_stays_new_however_often_it_restarts(int nodes)
    {
        // A node that stops before it has saved its members doesn't know which release has used its directory.
        _settings = _settings with { IsFirstStartAtLevel = true };
        var cluster = Start(nodes);
        Assert.IsType<Submitted>(cluster.Ask(1, KernelCluster.Submission(Job, ack: AckLevel.All)));
        for (var restarts = 0; restarts < 3; restarts++)
        {
            for (var node = 1; node <= nodes; node++) cluster.Kill(node);
            for (var node = 1; node <= nodes; node++) cluster.Reboot(node);
            cluster.RunFor(5_000);
            AssertLevel(Older, cluster);
        }

        cluster.RunFor(20_000);
        AssertLevel(Newest, cluster);
    }

    [Fact]
    public void A_new_node_that_has_served_alone_does_not_raise_the_level_of_the_cluster_that_it_meets()
    {
        var cluster = StartUpgraded(absent: 1);
        cluster.Cut(4);
        cluster.Join(4);
        cluster.RunFor(10_000);
        cluster.Heal();
        AssertRisesIn(cluster, seconds: 90);
    }

    [Fact]
    public void Only_an_upgraded_cluster_that_nothing_holds_back_awaits_the_operator()
    {
        Assert.All(Start(3).Replicas.Values, static replica => Assert.False(replica.CanRaiseLevel));
        var cluster = StartUpgraded();
        Assert.All(cluster.Replicas.Values, static replica => Assert.True(replica.CanRaiseLevel));

        Assert.IsType<LevelAccepted>(cluster.Ask(1, new RaiseLevelCommand(Newest)));
        cluster.RunFor(3_000);
        Assert.All(cluster.Replicas.Values, static replica => Assert.False(replica.CanRaiseLevel));

        foreach (var obstacle in new[] { _holding, _older })
        {
            _holding.Clear();
            obstacle.Add(3);
            cluster = Start(3);
            cluster.RunFor(10_000);
            Assert.All(cluster.Replicas.Values, static replica => Assert.False(replica.CanRaiseLevel));
        }
    }

    [Fact]
    public void Every_cluster_stores_the_minimum_level_for_nodes_of_the_previous_release()
    {
        _older.UnionWith([1, 2, 3]);
        var cluster = Start(3);
        cluster.RunFor(3_000);
        Assert.All(cluster.Replicas.Values, static replica => Assert.Equal(ClusterVersion.Minimum, replica.StoredLevel));
    }

    [Fact]
    public void A_new_node_does_not_raise_the_level_before_it_has_heard_from_every_member()
    {
        var cluster = Start(3);
        cluster.Kill(3);
        cluster.RunFor(60_000);
        AssertLevel(Older, cluster);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_older_member_holds_the_level_back_even_while_it_is_down(bool isDown)
    {
        _older.Add(3);
        var cluster = Start(3);
        cluster.RunFor(3_000);
        if (isDown) cluster.Kill(3);
        cluster.RunFor(150_000);
        AssertLevel(Older, cluster);
        Assert.Empty(cluster.Notices.OfType<LevelWillRise>());
    }

    [Fact]
    public void An_upgraded_cluster_announces_the_deadline_and_rises_after_the_countdown()
    {
        var cluster = StartUpgraded();
        AssertRisesIn(cluster, seconds: 100);
        Assert.Equal(Enumerable.Repeat(new LevelWillRise(Newest, _settings.UpgradeDelay), 3), cluster.Notices.OfType<LevelWillRise>());
        Assert.Equal(3, cluster.Notices.OfType<LevelReached>().Count());
    }

    [Fact]
    public void An_empty_node_that_joins_an_upgraded_cluster_does_not_shorten_the_countdown()
    {
        var cluster = StartUpgraded(absent: 1);
        cluster.Join(4);
        AssertRisesIn(cluster, seconds: 100);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Speed", "Long")]
    public void A_downgrade_restarts_the_countdown(int node)
    {
        var cluster = StartUpgraded();
        cluster.RunFor(60_000);
        _older.Add(node);
        Restart(cluster, node);
        cluster.RunFor(10_000);
        _older.Clear();
        Restart(cluster, node);
        AssertRisesIn(cluster, seconds: 100);
    }

    [Theory]
    [InlineData(false, 40)]
    [InlineData(true, 100)]
    public void A_single_node_keeps_its_countdown_across_a_restart_unless_it_ran_an_older_release(bool ranOlderRelease, int seconds)
    {
        _older.Add(1);
        var cluster = Start(1);
        _older.Clear();
        _settings = _settings with { IsFirstStartAtLevel = true };
        Restart(cluster, 1);
        cluster.RunFor(62_000);

        _settings = _settings with { IsFirstStartAtLevel = ranOlderRelease };
        cluster.Kill(1);
        // Time during which no node runs doesn't count.
        cluster.RunFor(1_000_000);
        cluster.Reboot(1);

        AssertRisesIn(cluster, seconds);
    }

    [Fact]
    public void The_sides_of_a_partition_do_not_add_up_their_time()
    {
        var cluster = StartUpgraded();
        cluster.Cut(1);
        cluster.RunFor(60_000);
        cluster.Heal();
        AssertRisesIn(cluster, seconds: 40);
    }

    [Fact]
    public void A_member_that_holds_the_level_back_pauses_the_countdown_even_while_it_is_down()
    {
        var cluster = StartUpgraded();
        cluster.RunFor(62_000);
        _holding.Add(2);
        Restart(cluster, 2);
        cluster.Kill(2);
        cluster.RunFor(120_000);
        AssertLevel(Older, cluster);

        _holding.Clear();
        cluster.Reboot(2);
        AssertRisesIn(cluster, seconds: 40);
    }

    [Fact]
    public void The_setting_holds_back_a_new_cluster_but_not_a_command()
    {
        _holding.Add(2);
        var cluster = Start(3);
        cluster.RunFor(150_000);
        AssertLevel(Older, cluster);

        Assert.IsType<LevelAccepted>(cluster.Ask(1, new RaiseLevelCommand(Newest)));
        cluster.RunFor(1_000);
        AssertLevel(Newest, cluster);
    }

    private static void AssertLevel(int level, KernelCluster cluster) =>
        Assert.All(cluster.Replicas.Values.Where(static replica => replica.Placement is not null),
            replica => Assert.Equal(level, replica.ClusterLevel));

    // The tolerance covers one step of the countdown, which a change of the planner can lose.
    private static void AssertRisesIn(KernelCluster cluster, int seconds)
    {
        cluster.RunFor((seconds - 6) * 1_000);
        AssertLevel(Older, cluster);
        Assert.InRange(cluster.Replicas[new NodeId(1)].TimeUntilLevelRises!.Value.TotalSeconds, 1, 20);
        cluster.RunFor(20_000);
        AssertLevel(Newest, cluster);
        Assert.Null(cluster.Replicas[new NodeId(1)].TimeUntilLevelRises);
    }

    private static void Restart(KernelCluster cluster, int node)
    {
        cluster.Kill(node);
        cluster.Reboot(node);
    }

    private KernelCluster StartUpgraded(int absent = 0)
    {
        _older.Add(3);
        var cluster = Start(3 + absent, absent);
        cluster.RunFor(5_000);
        _older.Clear();
        Restart(cluster, 3);
        return cluster;
    }

    private KernelCluster Start(int nodes, int absent = 0) => new(
        nodes, absent: absent, levels: LevelOf, meta: (node, meta) => meta with { HoldsLevel = _holding.Contains(node) },
        adjust: (node, usual) => usual with { Level = LevelOf(node), LevelRaising = _settings });

    private int LevelOf(int node) => _older.Contains(node) ? Older : Newest;
}
