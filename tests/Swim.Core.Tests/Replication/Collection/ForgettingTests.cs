using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Replication.Collection;

/// <summary>Workflows are forgotten at the end of their retention, and only where nobody can bring them back.</summary>
[Trait("Speed", "Slow")]
public sealed class ForgettingTests
{
    private const string Short = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""";
    private const string Other = """{"tasks":[{"id":"b","tool":"builtin:echo","arguments":{"value":2}}]}""";
    private const string Slow = """{"tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":200000}}]}""";
    private const string Long = """{"retention":"5m","tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""";

    private static readonly ForgettingOptions _quick = new() { Retention = TimeSpan.FromSeconds(60), Grace = TimeSpan.FromSeconds(20), HintTtl = TimeSpan.FromSeconds(5) };

    [Fact]
    public void What_ended_is_shown_until_its_retention_is_over_and_then_said_to_be_collected()
    {
        var cluster = new KernelCluster(4, forgetting: _quick);
        var id = Submit(cluster, Short);
        cluster.RunFor(55_000);
        for (var node = 1; node <= 4; node++) Assert.IsType<Shown>(Get(cluster, node, id));
        Assert.True(RunUntil(cluster, () => cluster.Replicas.Values.Sum(static replica => replica.TombstoneCount) == 3, 40_000));
        for (var node = 1; node <= 4; node++) Assert.Equal("COLLECTED", Assert.IsType<Refused>(Get(cluster, node, id)).Code);
        Assert.All(cluster.Replicas.Values, static replica => Assert.Equal(replica.OriginCellCount, replica.CellCount));
        Assert.Equal(1, cluster.Replicas.Values.Sum(static replica => replica.CollectedCount));
    }

    [Fact]
    public void A_tombstone_goes_once_everybody_has_it_and_grace_is_over()
    {
        var cluster = new KernelCluster(4, forgetting: _quick);
        var id = Submit(cluster, Short);
        Assert.True(RunUntil(cluster, () => cluster.Replicas.Values.Sum(static replica => replica.TombstoneCount) == 3, 100_000));
        cluster.RunFor(15_000);
        Assert.Equal(3, cluster.Replicas.Values.Sum(static replica => replica.TombstoneCount));
        cluster.RunFor(30_000);
        Assert.Equal(0, cluster.Replicas.Values.Sum(static replica => replica.TombstoneCount));
        Assert.Equal("NOT_FOUND", Assert.IsType<Refused>(Get(cluster, 1, id)).Code);
    }

    [Fact]
    public void A_key_stays_taken_while_its_tombstone_lives()
    {
        var cluster = new KernelCluster(4, forgetting: _quick);
        var id = Submit(cluster, Short);
        Assert.True(RunUntil(cluster, () => cluster.Replicas.Values.Sum(static replica => replica.TombstoneCount) == 3, 100_000));
        var again = Assert.IsType<Submitted>(cluster.Ask(2, KernelCluster.Submission(Short)));
        Assert.Equal((id, true), (again.Id, again.Existing));
        Assert.Equal("KEY_TAKEN", Assert.IsType<Refused>(cluster.Ask(3, KernelCluster.Submission(Other))).Code);
        cluster.RunFor(50_000);
        Assert.False(Assert.IsType<Submitted>(cluster.Ask(3, KernelCluster.Submission(Other))).Existing);
    }

    [Fact]
    public void What_runs_is_never_collected_and_a_document_may_ask_for_longer()
    {
        var cluster = new KernelCluster(4, forgetting: _quick);
        var (slow, kept) = (Submit(cluster, Slow, "slow"), Submit(cluster, Long, "long"));
        cluster.RunFor(150_000);
        Assert.Equal(WorkflowState.Running, Assert.IsType<Shown>(Get(cluster, 1, slow)).View.State);
        cluster.RunFor(100_000);
        Assert.Equal(WorkflowState.Succeeded, Assert.IsType<Shown>(Get(cluster, 1, slow)).View.State);
        Assert.Equal(WorkflowState.Succeeded, Assert.IsType<Shown>(Get(cluster, 1, kept)).View.State);
        cluster.RunFor(80_000);
        Assert.Equal(RefusalReason.NotFound, Assert.IsType<Refused>(Get(cluster, 1, kept)).Reason);
    }

    [Fact]
    public void While_a_member_is_down_nothing_is_forgotten_and_an_alarm_says_so()
    {
        var cluster = new KernelCluster(4, forgetting: _quick);
        var id = Submit(cluster, Short);
        cluster.RunFor(2_000);
        cluster.Kill(4);
        cluster.RunFor(200_000);
        Assert.IsType<Shown>(Get(cluster, 1, id));
        Assert.All([1, 2, 3], node => Assert.True(cluster.Replicas[new NodeId((ulong)node)].FloorLag > TimeSpan.FromSeconds(150)));
        Assert.Equal(3, cluster.Notices.OfType<FloorLagging>().Count());
    }

    [Theory]
    [InlineData(false, 0, 20)]
    [InlineData(true, 3, 50)]
    [Trait("Speed", "Long")]
    public void After_a_join_the_lag_counts_from_the_last_horizon(bool isOneDown, int alarms, int lagSeconds)
    {
        var cluster = new KernelCluster(4, absent: 1, forgetting: _quick);
        cluster.RunFor(200_000);
        if (isOneDown) cluster.Kill(3);
        cluster.Join(4);
        cluster.RunFor(30_000);
        Assert.Equal(alarms, cluster.Notices.OfType<FloorLagging>().Count());
        Assert.InRange(cluster.Replicas[new NodeId(1)].FloorLag.TotalSeconds, lagSeconds - 1, lagSeconds + 1);
    }

    [Fact]
    public void What_a_split_kept_alone_on_one_side_outlives_any_length_of_it()
    {
        var cluster = new KernelCluster(4, forgetting: _quick);
        cluster.RunFor(2_000);
        cluster.Cut(4);
        var id = Submit(cluster, Slow, KernelCluster.GeneratedKey(1), node: 4);
        cluster.RunFor(240_000);
        cluster.Heal();
        cluster.RunFor(10_000);
        for (var node = 1; node <= 4; node++) Assert.Equal(WorkflowState.Succeeded, Assert.IsType<Shown>(Get(cluster, node, id)).View.State);
        cluster.RunFor(60_000);
        Assert.IsType<Refused>(Get(cluster, 1, id));
        Assert.Equal(0, cluster.Replicas.Values.Sum(static replica => replica.BelowFloorCount + replica.SetAsideCount));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Speed", "Long")]
    public void An_old_copy_of_a_log_runs_no_deleted_job_again(bool isOneOwnerDown) => Assert.Equal((0, 0), StartFromOldCopy(isOneOwnerDown));

    private static (int Repeated, long Held) StartFromOldCopy(bool isOneOwnerDown)
    {
        const string Mail = """
            {"tasks":[{"id":"w","wait_for":{"delay":"10s"}},{"id":"a","depends_on":["w"],"tool":"builtin:echo","arguments":{"value":1}}]}
            """;
        var cluster = new KernelCluster(3, adjust: static (_, usual) => usual with { Forgetting = _quick });
        cluster.RunFor(2_000);
        Assert.IsType<LevelAccepted>(cluster.Ask(1, new RaiseLevelCommand(ClusterVersion.Latest)));
        for (var key = 0; key < 30; key++) Submit(cluster, Mail, $"mail-{key}");
        cluster.RunFor(1_000);
        var copied = cluster.LogOf(3).Count;
        cluster.RunFor(200_000);
        Assert.Equal(30, cluster.StartsMs.Count);
        Assert.All(cluster.Replicas.Values, static replica => Assert.Equal(0, replica.WorkflowCount + replica.TombstoneCount));
        if (isOneOwnerDown) cluster.Kill(2);
        cluster.Kill(3);
        cluster.SetLogBack(3, copied);
        // What repair sends back unasked comes too late, if at all.
        cluster.IsLost = static (from, _, message) => from.Value == 3 && PeerBatch.PartsOf(message).Any(static part => part is RepairCells);
        cluster.Restart(3);
        cluster.RunFor(30_000);
        cluster.IsLost = static (_, _, _) => false;
        if (isOneOwnerDown) cluster.Revive(2);
        cluster.RunFor(30_000);
        return (cluster.StartsMs.Count - 30, cluster.Replicas[new NodeId(3)].WorkflowCount);
    }

    private static WorkflowId Submit(KernelCluster cluster, string json, string key = "k", int node = 1) =>
        Assert.IsType<Submitted>(cluster.Ask(node, KernelCluster.Submission(json, key))).Id;

    private static bool RunUntil(KernelCluster cluster, Func<bool> isDone, int withinMs)
    {
        for (; withinMs > 0 && !isDone(); withinMs -= 500) cluster.RunFor(500);
        return isDone();
    }

    private static Reply Get(KernelCluster cluster, int node, WorkflowId id) => cluster.Ask(node, new GetCommand("default", id, TimeSpan.Zero));
}
