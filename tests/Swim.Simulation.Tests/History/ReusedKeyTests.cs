using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>A key that is used again gives the same IDs. What remains of its earlier use must not keep the new one from running.</summary>
[Trait("Speed", "Slow")]
public sealed class ReusedKeyTests
{
    private const string Loop = """ "id":"loop","foreach":[1,2],"tool":"builtin:echo","arguments":{"value":"$ITEM"}""";
    private const string Loops = $$"""{"tasks":[{ {{Loop}} }]}""";
    private const string WaitsAndLoops = $$$"""{"tasks":[{"id":"w","wait_for":{"delay":"15s"}},{"depends_on":["w"],{{{Loop}}} }]}""";

    public enum Circumstance
    {
        CopyIsSealed,
        CopyIsInMemory,
        CopyStillWaits,
        RepairHasSeveralPages,
        SubmittedWhileDown,
        WriterIsRetired,
        OtherNodeIsNew,
    }

    public static IEnumerable<object[]> Restores =>
        from nodes in Enumerable.Range(2, 2)
        from restored in Enumerable.Range(0, nodes)
        from circumstance in Enum.GetValues<Circumstance>()
        select new object[] { nodes, restored, circumstance };

    [Theory, MemberData(nameof(Restores))]
    [Trait("Speed", "Long")]
    public void The_new_use_runs_although_a_node_returns_with_the_earlier_one(int nodes, int restored, Circumstance circumstance)
    {
        var cluster = new SealingCluster(nodes, adjust: world =>
        {
            world.Retention = Keeping(200);
            if (circumstance == Circumstance.CopyIsInMemory) world.Archiving = new();
            if (circumstance == Circumstance.RepairHasSeveralPages) world.LogSizes = new();
        });
        var (job, node, other) = (Submission("k", WaitsAndLoops), cluster.Nodes[restored], (restored + 1) % nodes);
        Assert.IsType<Submitted>(cluster.Ask(job));
        cluster.Run(2);
        node.Backup();
        var definition = cluster[0].Find(job.Id)!.Find(CellKind.Definition, default)!;
        cluster.Run(17);
        if (circumstance != Circumstance.CopyStillWaits) node.Backup();
        Assert.IsType<Operated>(cluster.Ask(new DeleteCommand("default", job.Id)));
        cluster.Run(20);
        if (circumstance is Circumstance.WriterIsRetired or Circumstance.OtherNodeIsNew) RetireWriter(cluster, job.Id, definition.Dot);
        if (circumstance == Circumstance.OtherNodeIsNew) LeaveWithoutHorizon(cluster, other, restored);
        if (circumstance == Circumstance.RepairHasSeveralPages) FillBucketBehind(cluster, job.Id);
        if (circumstance == Circumstance.SubmittedWhileDown) node.Crash(losesPower: true);
        var submittedMs = cluster.Simulator.TrueMs;
        Assert.False(Assert.IsType<Submitted>(cluster.Ask(job, other)).Existing);

        node.Restore();
        node.Start();
        if (circumstance == Circumstance.RepairHasSeveralPages) node.SlowLoop(TimeSpan.FromMilliseconds(700));
        cluster.Run(10);
        node.SlowLoop(TimeSpan.Zero);
        cluster.Run(25);

        AssertRanSince(cluster, job.Id, submittedMs);
        cluster.Restart(restored);
        AssertRanSince(cluster, job.Id, submittedMs);
    }

    [Theory]
    [InlineData(0, 1, 2)]
    [InlineData(1, 2, 0)]
    [InlineData(2, 0, 1)]
    [Trait("Speed", "Long")]
    public void The_new_use_runs_although_both_other_disks_were_replaced_while_the_old_copy_was_away(int away, int first, int second)
    {
        var cluster = new SealingCluster(3, adjust: static world => world.Retention = Keeping(200));
        var job = Submission("k", Loops);
        Assert.IsType<Submitted>(cluster.Ask(job));
        cluster.Run(2);
        cluster.Nodes[away].Backup();
        var definition = cluster[0].Find(job.Id)!.Find(CellKind.Definition, default)!;
        Assert.IsType<Operated>(cluster.Ask(new DeleteCommand("default", job.Id)));
        cluster.Run(20);
        RetireWriter(cluster, job.Id, definition.Dot);
        cluster.Nodes[away].Crash(losesPower: true);
        foreach (var node in (int[])[first, second])
        {
            cluster.Run(15);
            cluster.Nodes[node].Wipe();
            cluster.Nodes[node].Start();
        }

        cluster.Run(20);
        var submittedMs = cluster.Simulator.TrueMs;
        Assert.False(Assert.IsType<Submitted>(cluster.Ask(job, first)).Existing);
        cluster.Nodes[away].Restore();
        cluster.Nodes[away].Start();
        cluster.Run(35);

        AssertRanSince(cluster, job.Id, submittedMs);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(0, 2)]
    [InlineData(1, 0)]
    [InlineData(1, 2)]
    [InlineData(2, 0)]
    [InlineData(2, 1)]
    [Trait("Speed", "Long")]
    public void A_late_refusal_of_the_earlier_use_does_not_hold_up_the_new_one(int restored, int stopped)
    {
        var cluster = new SealingCluster(3, adjust: static world => world.Retention = Keeping(200));
        var job = Submission("k", WaitsAndLoops);
        Assert.IsType<Submitted>(cluster.Ask(job));
        cluster.Run(2);
        cluster.Nodes[restored].Backup();
        cluster.Run(17);
        Assert.IsType<Operated>(cluster.Ask(new DeleteCommand("default", job.Id)));
        cluster.Run(20);
        Assert.False(Assert.IsType<Submitted>(cluster.Ask(job)).Existing);

        cluster.Nodes[restored].Restore();
        cluster.Nodes[restored].Start();
        cluster.Run(4);
        cluster.Nodes[stopped].Crash(losesPower: true);
        cluster.Run(40);

        Assert.Equal(WorkflowState.Succeeded, Assert.IsType<Shown>(cluster.Ask(Get(job.Id), restored)).View.State);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Speed", "Long")]
    public void The_new_child_outlives_a_sealed_tombstone_whenever_the_node_crashes(bool losesPower)
    {
        foreach (var crashMs in (double[])[0, 0.1, 0.2, 0.5, 1, 2, 3, 5, 10, 20, 50, 200, 1_000, 3_000])
        {
            var job = Submission("k", Loops);
            var cluster = WithSealedTombstoneOfChild(job);
            var (submittedMs, timeline) = (cluster.Simulator.TrueMs, cluster.Simulator.Timeline);
            Reply? reply = null;
            cluster.Nodes[0].Ask(job, answer => reply = answer);
            timeline.RunUntil(timeline.Ticks + TimeSpan.FromMilliseconds(crashMs).Ticks);

            cluster.Nodes[0].Crash(losesPower);
            cluster.Nodes[0].Start();
            cluster.Run(3);
            if (reply is not Submitted) Assert.IsType<Submitted>(cluster.Ask(job));
            cluster.Run(30);

            AssertRanSince(cluster, job.Id, submittedMs);
            cluster.Restart();
            AssertRanSince(cluster, job.Id, submittedMs);
        }
    }

    [Fact]
    public void The_second_tombstone_of_a_child_survives_a_restart_after_the_first_has_expired()
    {
        var job = Submission("k", Loops);
        var cluster = WithSealedTombstoneOfChild(job);
        Assert.IsType<Submitted>(cluster.Ask(job));
        var child = cluster[0].Find(job.Id)!.ChildIds().Single();
        cluster.Checkpoint();
        cluster.Run(5);
        Assert.IsType<Operated>(cluster.Ask(new DeleteCommand("default", job.Id)));
        cluster.Run(18);

        cluster.Restart();

        Assert.True(cluster[0].HasTombstone(child), "The second tombstone is lost.");
        Assert.True(cluster.RunUntil(() => cluster.OwnBucket(child).TombstoneCount == 0, 30), "A tombstone is never dropped.");
    }

    [Fact]
    public void The_new_use_does_not_adopt_a_child_that_came_without_its_root()
    {
        var job = Submission("k", Loops);
        var earlier = new SealingCluster();
        Assert.IsType<Submitted>(earlier.Ask(job));
        earlier.Run(2);
        var child = earlier[0].Find(earlier[0].Find(job.Id)!.ChildIds().Single())!;
        var cluster = new SealingCluster();
        var submittedMs = cluster.Simulator.TrueMs;
        var stamp = HlcTimestamp.From(submittedMs - (3 * TimeSpan.MillisecondsPerDay), 0);
        var writes = 0UL;
        foreach (var cell in child.All.Where(static cell => cell.Key.Kind is CellKind.Definition or CellKind.Plan or CellKind.Lineage))
            cluster.Push(new Cell(cell.Key, stamp, new NodeId(77), new Dot(77, ++writes), cell.Payload.ToArray()));
        cluster.Run(1);
        Assert.Equal(stamp, cluster[0].Find(child.Id)!.Created);

        Assert.IsType<Submitted>(cluster.Ask(job));
        cluster.Run(5);

        AssertRanSince(cluster, job.Id, submittedMs);
        cluster.Restart();
        AssertRanSince(cluster, job.Id, submittedMs);
    }

    // The parent's tombstone comes late from another owner, so the child's is much younger and stays longer.
    private static SealingCluster WithSealedTombstoneOfChild(SubmitCommand job)
    {
        var cluster = new SealingCluster(adjust: static world => world.Retention = Keeping(128) with { Grace = TimeSpan.FromSeconds(25) });
        Assert.IsType<Submitted>(cluster.Ask(job));
        cluster.Run(30);
        var root = cluster[0].Find(job.Id)!;
        var child = root.ChildIds().Single();
        cluster.Push(new Cell(
            new CellKey(job.Id, CellKind.Tombstone, default), HlcTimestamp.From(cluster.Simulator.TrueMs - 25_000, 0), new NodeId(77),
            new Dot(77, 1), CellPayloads.Encode(new TombstoneValue(root.Created, WorkflowState.Succeeded))));
        cluster.Run(8);
        Assert.False(cluster[0].HasTombstone(job.Id), "The key is not free.");
        Assert.True(cluster[0].HasTombstone(child) && cluster.OwnBucket(child).MustLoad(child.Place), "The child has no sealed tombstone.");
        return cluster;
    }

    // A node with a new disk takes a new writer ID, and the others forget the old one once it has written under the new one.
    private static void RetireWriter(SealingCluster cluster, WorkflowId id, Dot write)
    {
        var node = cluster.Nodes.Single(one => one.Replica!.Writer == write.Writer);
        node.Wipe();
        node.Start();
        cluster.Run(10);
        Assert.IsType<Submitted>(cluster.Ask(Submission(KeysOf(bucket => bucket == BucketOf(id)).First()), node.Index));
        var isRetired = cluster.RunUntil(() => cluster.Nodes.All(one => !cluster.OwnBucket(id, one.Index).Context.Contains(write)), 90);
        Assert.True(isRetired, "The writer is not retired.");
    }

    // It has never deleted anything itself, and cannot hear every member after its start.
    private static void LeaveWithoutHorizon(SealingCluster cluster, int node, int absent)
    {
        cluster.Nodes[node].Wipe();
        cluster.Nodes[node].Start();
        cluster.Run(10);
        cluster.Nodes[absent].Crash(losesPower: true);
        cluster.Restart(node);
        cluster.Run(15);
    }

    private static void FillBucketBehind(SealingCluster cluster, WorkflowId id)
    {
        var keys = KeysOf(bucket => bucket == BucketOf(id)).Where(key => WorkflowId.PlaceOf("default", key) > id.Place);
        foreach (var key in keys.Take(12))
        {
            var large = $$$"""
                {"tasks":[{"id":"w","wait_for":{"delay":"1h"}},
                          {"id":"a","depends_on":["w"],"tool":"builtin:echo","arguments":{"value":"{{{key.PadRight(60_000, 'x')}}}"}}]}
                """;
            Assert.IsType<Submitted>(cluster.Ask(Submission(key, large)));
        }
    }

    // The clocks of the nodes are not exact, and the earlier use ended at least twenty seconds before.
    private static void AssertRanSince(SealingCluster cluster, WorkflowId id, long submittedMs)
    {
        foreach (var node in cluster.Nodes.Select(static node => node.Index))
        {
            Assert.Equal(WorkflowState.Succeeded, Assert.IsType<Shown>(cluster.Ask(Get(id), node)).View.State);
            var root = cluster[node].Find(id)!;
            Assert.InRange(root.All.Min(static cell => cell.Timestamp.PhysicalMs), submittedMs - 5_000, long.MaxValue);
            var child = cluster[node].Find(root.ChildIds().Single());
            Assert.NotNull(child);
            Assert.InRange(child.All.Min(static cell => cell.Timestamp.PhysicalMs), submittedMs - 5_000, long.MaxValue);
            Assert.NotEmpty(child.ResultsOf(0));
            Assert.NotEmpty(child.ResultsOf(1));
            Assert.Equal(WorkflowState.Succeeded, Assert.IsType<Shown>(cluster.Ask(Get(child.Id), node)).View.State);
            Assert.Equal(cluster[0].DigestOf(BucketOf(id)), cluster[node].DigestOf(BucketOf(id)));
        }
    }
}
