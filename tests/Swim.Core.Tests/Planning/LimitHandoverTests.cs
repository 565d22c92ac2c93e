using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Planning;

/// <summary>The owner of a limit changes on three nodes, which two more can join. Only a node that keeps running has slots.</summary>
[Trait("Speed", "Slow")]
public sealed class LimitHandoverTests
{
    private const string One = "'concurrency':'db'";
    private const string Rate = "'rate':{'key':'db','max':'1/s'}";
    private const int PauseMsMax = 2_000;
    private const int LeaseMs = 10_000;

    private readonly HashSet<int> _starting = [];
    private readonly ScheduledCluster _cluster;
    private readonly int _owner;
    private readonly int _other;
    private readonly int _executor;

    public LimitHandoverTests()
    {
        _owner = new ScheduledCluster(3, 0).OwnerOf("db");
        (_other, _executor) = (1 + (_owner % 3), 1 + ((_owner + 1) % 3));
        _cluster = new ScheduledCluster(
            5, 0, (node, meta) => meta with { Slots = node == _executor ? 4 : 0, IsStarting = _starting.Contains(node) }, absent: 2)
        { Door = _executor };
    }

    [Theory]
    [InlineData(One, 1_000)]
    [InlineData(Rate, 0)]
    public void A_rolling_deployment_neither_pauses_nor_exceeds_a_limit(string limit, int ms)
    {
        StartBacklog(limit, ms);
        foreach (var node in (int[])[_owner, _other, _owner])
        {
            Stop(node);
            _cluster.Pass(1_300);
            _cluster.Nodes.Reboot(node);
            _cluster.Pass(1_300);
        }

        AssertGaps(1_000, 1_000 + PauseMsMax);
    }

    [Theory]
    [InlineData(One, 8_000)]
    [InlineData("'rate':{'key':'db','max':'1/8s'}", 0)]
    public void The_count_survives_when_the_owner_planned_the_holder_and_its_successors_restart_too(string limit, int ms)
    {
        RaiseLevel();
        _cluster.Submit("a", 3, ms, limit, planner: _owner);
        foreach (var node in (int[])[_owner, _other, _owner, _other])
        {
            _cluster.Pass(300);
            Stop(node);
            _cluster.Pass(300);
            _cluster.Nodes.Reboot(node);
        }

        _cluster.Pass(8_000);
        AssertGaps(8_000, 8_000 + PauseMsMax);
    }

    [Fact]
    public void An_owner_that_leaves_hands_its_limit_over()
    {
        StartBacklog(One, 1_000);
        _cluster.Nodes.SetLeaving(_owner, true);
        _cluster.Pass(5_000);
        AssertGaps(1_000, 1_000 + PauseMsMax);
    }

    [Fact]
    public void A_limit_that_was_idle_during_the_deployment_is_available_at_once()
    {
        RaiseLevel();
        Stop(_owner);
        _cluster.Pass(300);
        _cluster.Nodes.Reboot(_owner);
        _cluster.Pass(1_000);
        _cluster.Submit("a", 1, 0, One);
        _cluster.Pass(500);
        Assert.Single(_cluster.Starts);
    }

    [Fact]
    public void A_permit_whose_release_was_lost_with_its_owner_is_freed()
    {
        RaiseLevel();
        _cluster.Nodes.IsLost = static (_, _, message) => message is PermitAsks { Asks: [{ Step: PermitStep.Release }, ..] };
        _cluster.Submit("a", 1, 100, One, planner: _other);
        _cluster.Pass(2_500);
        Stop(_owner);
        _cluster.Submit("b", 1, 0, "'concurrency':{'key':'db','on_limit':'cancel_new'}", planner: _executor);
        _cluster.Pass(PauseMsMax);
        Assert.Equal(["a", "b"], _cluster.Labels);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_a_crash_the_lease_applies_if_no_member_has_the_farewell(bool restarts)
    {
        StartBacklog(One, 1_000);
        _cluster.Nodes.IsLost = static (_, _, message) => message is LimitFarewell;
        _cluster.Nodes.Replicas[new((ulong)_owner)].HandOverLimits();
        _cluster.Pass(500);
        _cluster.Nodes.Kill(_owner);
        var starts = _cluster.Starts.Count;
        _cluster.Pass(300);
        if (restarts) _cluster.Nodes.Reboot(_owner);
        _cluster.Pass(LeaseMs - 400);
        Assert.Equal(starts, _cluster.Starts.Count);
        _cluster.Pass(PauseMsMax);
        Assert.True(_cluster.Starts.Count > starts);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_farewell_that_one_member_has_missed_costs_no_lease(bool successorHasIt)
    {
        StartBacklog(One, 1_000);
        var owners = _cluster.Nodes.Replicas[new((ulong)_owner)].Placement!.ActingOwners(new LimitKey("default", "db", default).Bucket);
        _cluster.Nodes.IsLost = (_, to, message) => message is LimitFarewell && to == owners[successorHasIt ? 2 : 1];
        _cluster.Nodes.Replicas[new((ulong)_owner)].HandOverLimits();
        _cluster.Pass(500);
        _cluster.Nodes.Kill(_owner);
        _cluster.Pass(5_000);
        AssertGaps(1_000, 1_000 + PauseMsMax);
    }

    [Fact]
    public void The_lease_applies_if_the_only_member_with_the_farewell_crashes()
    {
        RaiseLevel();
        _cluster.Nodes.Join(4);
        _cluster.Nodes.Join(5);
        _cluster.Pass(LeaseMs);
        var (stopping, witness) = (_owner, _other);
        _cluster.Nodes.IsLost = (_, to, message) => message is LimitFarewell && to != new NodeId((ulong)witness);
        _cluster.Nodes.Replicas[new((ulong)stopping)].HandOverLimits();
        var key = KeyOwnedBy(_cluster, stopping);
        _cluster.Pass(500);
        _cluster.Nodes.Kill(stopping);
        _cluster.Nodes.Kill(witness);
        _cluster.Submit("a", 1, 0, $"'concurrency':'{key}'", planner: _executor);
        _cluster.Pass(LeaseMs - 1_000);
        Assert.Empty(_cluster.Starts);
        _cluster.Pass(1_000 + PauseMsMax);
        Assert.Single(_cluster.Starts);
    }

    [Theory]
    [InlineData(One, 1_000)]
    [InlineData(Rate, 0)]
    public void A_restarted_owner_that_is_slow_gets_its_limit_back_when_it_has_settled(string limit, int ms)
    {
        StartBacklog(limit, ms);
        Stop(_owner);
        _cluster.Pass(1_300);
        _starting.Add(_owner);
        _cluster.Nodes.Reboot(_owner);
        StartSlowly();
        Assert.Equal(_owner, _cluster.OwnerOf("db"));
        AssertGaps(1_000, 1_000 + PauseMsMax);
    }

    [Fact]
    public void Two_slow_nodes_that_join_at_once_pause_no_limit()
    {
        var key = KeyOwnedBy(new ScheduledCluster(5, 0), 4);
        for (var round = 0; round < 3; round++) StartBacklog($"'concurrency':'{key}'", 1_000, raisesLevel: round == 0);
        _starting.UnionWith([4, 5]);
        _cluster.Nodes.Join(4);
        _cluster.Nodes.Join(5);
        StartSlowly();
        Assert.Equal(4, _cluster.OwnerOf(key));
        AssertGaps(1_000, 1_000 + PauseMsMax);
    }

    [Fact]
    public void A_stop_does_not_wait_for_a_starting_node_that_misses_the_farewell()
    {
        StartBacklog(One, 1_000);
        _starting.Add(4);
        _cluster.Nodes.IsLost = static (_, to, message) => message is LimitFarewell && to == new NodeId(4);
        _cluster.Nodes.Join(4);
        Stop(_owner);
        _cluster.Pass(5_000);
        AssertGaps(1_000, 1_000 + PauseMsMax);
    }

    [Fact]
    public void A_new_owner_waits_until_the_previous_one_knows_of_it()
    {
        StartBacklog(One, 1_000);
        Stop(_owner);
        _cluster.Pass(2_000);
        var successor = _cluster.OwnerOf("db");
        _cluster.Nodes.Reboot(_owner, toldTo: [_owner, successor == _other ? _executor : _other]);
        _cluster.Pass(4_000);
        _cluster.Nodes.Announce();
        _cluster.Pass(4_000);
        AssertGaps(1_000, 5_000 + PauseMsMax);
    }

    [Fact]
    public void Lost_messages_of_a_handover_are_repeated()
    {
        StartBacklog(One, 1_000);
        var seen = new HashSet<(NodeId, NodeId, Type)>();
        _cluster.Nodes.IsLost = (from, to, message) => IsOfHandover(message) && seen.Add((from, to, message.GetType()));
        Stop(_owner);
        _cluster.Pass(5_000);
        AssertGaps(1_000, 1_000 + PauseMsMax);
    }

    [Fact]
    public void A_slow_reply_counts_although_the_view_has_changed_in_other_ways()
    {
        StartBacklog(One, 1_000);
        var delayed = new List<(NodeId From, NodeId To, PeerMessage Reply)>();
        _cluster.Nodes.IsLost = (from, to, message) =>
        {
            if (message is LimitCountsTell) delayed.Add((from, to, message));
            return message is LimitCountsTell;
        };
        Stop(_owner);
        _cluster.Pass(1_000);
        var replies = delayed.ToList();
        _cluster.Nodes.Announce();
        foreach (var (from, to, reply) in replies) _cluster.Nodes.Give((int)from.Value, (int)to.Value, reply);
        _cluster.Pass(4_000);
        AssertGaps(1_000, 1_000 + PauseMsMax);
    }

    [Fact]
    public void Below_level_7_nothing_is_handed_over()
    {
        var sent = new List<PeerMessage>();
        _cluster.Nodes.IsLost = (_, _, message) =>
        {
            sent.Add(message);
            return false;
        };
        _cluster.Submit("a", 20, 1_000, One, planner: _other);
        _cluster.Pass(1_500);
        Stop(_owner);
        _cluster.Pass(LeaseMs - 100);
        Assert.Equal(2, _cluster.Starts.Count);
        Assert.DoesNotContain(sent, IsOfHandover);
    }

    private static bool IsOfHandover(PeerMessage message) =>
        message is LimitCountsAsk or LimitCountsTell or LimitFarewell or LimitFarewellAck or PermitQuery or PermitsEnded;

    private void RaiseLevel()
    {
        Assert.IsType<LevelAccepted>(_cluster.Nodes.Ask(_executor, new RaiseLevelCommand(ClusterVersion.V7)));
        _cluster.Pass(1_000);
    }

    private static string KeyOwnedBy(ScheduledCluster cluster, int node) =>
        Enumerable.Range(0, 100).Select(static number => $"db{number}").First(key => cluster.OwnerOf(key) == node);

    // The starting nodes count as up, but exchange no messages for a while.
    private void StartSlowly()
    {
        _cluster.Nodes.IsLost = (from, to, _) => from != to && (_starting.Contains((int)from.Value) || _starting.Contains((int)to.Value));
        _cluster.Pass(6_000);
        Assert.Empty(_cluster.Nodes.Settled);
        _cluster.Nodes.IsLost = static (_, _, _) => false;
        while (_starting.Count > 0)
        {
            _cluster.Nodes.RunUntil(() => _starting.Overlaps(_cluster.Nodes.Settled), 30_000);
            Assert.True(_starting.Overlaps(_cluster.Nodes.Settled));
            _starting.ExceptWith(_cluster.Nodes.Settled);
            _cluster.Nodes.Announce();
        }

        _cluster.Pass(5_000);
    }

    private void StartBacklog(string limit, int ms, bool raisesLevel = true)
    {
        if (raisesLevel) RaiseLevel();
        for (var planner = 1; planner <= 3; planner++) _cluster.Submit("a", 20, ms, limit, planner: planner);
        _cluster.Pass(1_500);
    }

    private void Stop(int node)
    {
        var replica = _cluster.Nodes.Replicas[new((ulong)node)];
        _cluster.Nodes.RunUntil(replica.HandOverLimits, 1_000);
        Assert.True(replica.HandOverLimits());
        _cluster.Nodes.Kill(node);
    }

    // The time since the last start counts toward the maximum too.
    private void AssertGaps(int minMs, int maxMs)
    {
        var starts = _cluster.Starts.ConvertAll(static start => start.AtMs);
        Assert.All(starts.Zip(starts.Skip(1), static (first, second) => second - first), gap => Assert.InRange(gap, minMs, maxMs));
        Assert.InRange(_cluster.Nodes.NowMs - starts[^1], 0, maxMs);
    }
}
