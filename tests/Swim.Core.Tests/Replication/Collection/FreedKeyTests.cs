using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Replication.Collection;

/// <summary>A key is used again as soon as one owner has dropped its tombstone, while the others still have it.</summary>
[Trait("Speed", "Slow")]
public sealed class FreedKeyTests
{
    private const string Job = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""";

    // With this retention, a round over all buckets takes five seconds.
    private static readonly ForgettingOptions Forgetting = new()
    {
        Retention = TimeSpan.FromSeconds(320),
        Grace = TimeSpan.FromSeconds(2),
        HintTtl = TimeSpan.FromSeconds(1),
    };

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Speed", "Long")]
    public void A_job_under_a_freed_key_stays_on_every_owner_and_in_its_log(int nodes) =>
        Assert.True(AllStay(nodes, losesDefinitions: false));

    [Fact]
    [Trait("Speed", "Long")]
    public void A_job_under_a_freed_key_stays_if_the_pushes_of_its_definition_are_lost() => Assert.True(AllStay(3, losesDefinitions: true));

    [Fact]
    public void An_owner_does_not_acknowledge_a_late_cell_that_its_tombstone_discards() => Assert.False(IsLateCellAcknowledged());

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_child_runs_at_once_although_its_earlier_tombstone_is_still_there(int nodes) => Assert.True(ChildStays(nodes));

    private static bool ChildStays(int nodes)
    {
        var loop = KernelCluster.Submission("""{"tasks":[{"id":"a","foreach":[1,2],"tool":"builtin:echo","arguments":{"value":1}}]}""");
        var earlier = new KernelCluster(1);
        earlier.Ask(1, loop);
        earlier.RunFor(1_000);
        var child = earlier.Replicas.Values.Single().Find(loop.Id)!.ChildIdOf(0)!.Value;

        var cluster = new KernelCluster(nodes);
        cluster.RunFor(1_000);
        var deleted = HlcTimestamp.From(cluster.NowMs - 500, 0);
        var payload = CellPayloads.Encode(new TombstoneValue(deleted, WorkflowState.Succeeded));
        var tombstone = new Cell(new CellKey(child, CellKind.Tombstone, default), deleted, new NodeId(9), new(77, 1), payload);
        for (var node = 1; node <= nodes; node++)
            cluster.Give(9, node, new PushCells([new DeltaFrame(Buckets.BucketOf(child.Place), 77, 1, 1, [tombstone], null)]));
        cluster.RunFor(10);
        Assert.IsType<Submitted>(cluster.Ask(1, loop));
        cluster.RunFor(3_000);
        var replicas = cluster.Replicas.Values.Concat(Enumerable.Range(1, nodes).Select(cluster.Recovered));
        return replicas.All(replica => replica.Find(child) is not null && replica.Find(loop.Id)?.Run?.Outcome == WorkflowState.Succeeded);
    }

    private static bool IsLateCellAcknowledged()
    {
        const ulong Writer = 77;
        var cluster = new KernelCluster(2, forgetting: Forgetting);
        var id = KernelCluster.Submission(Job).Id;
        cluster.RunFor(1_000);
        ulong? acknowledged = null;
        cluster.Loses = send =>
        {
            if (send.Message is PushAck { Writer: Writer } ack) acknowledged = ack.SeenUpTo;
            return false;
        };
        var deleted = HlcTimestamp.From(cluster.NowMs - 10_000, 0);
        var now = HlcTimestamp.From(cluster.NowMs, 0);
        var tombstone = CellPayloads.Encode(new TombstoneValue(deleted, WorkflowState.Succeeded));
        Push(new Cell(new CellKey(id, CellKind.Tombstone, default), deleted, new NodeId(2), new(Writer, 1), tombstone));
        Assert.Equal(1UL, acknowledged);
        Push(new Cell(new CellKey(id, (CellKind)250, default), now, new NodeId(2), new(Writer, 2), new byte[] { 1 }));
        return acknowledged == 2;

        void Push(Cell cell)
        {
            cluster.Give(2, 1, new PushCells([new DeltaFrame(Buckets.BucketOf(id.Place), Writer, cell.Dot.Seq, cell.Dot.Seq, [cell], null)]));
            cluster.RunFor(5);
        }
    }

    private static bool AllStay(int nodes, bool losesDefinitions)
    {
        var cluster = new KernelCluster(nodes, absent: nodes - 1, forgetting: Forgetting);
        for (var node = 2; node <= nodes; node++)
        {
            cluster.RunFor(1_700);
            cluster.Join(node);
        }

        cluster.RunFor(5_000);
        var jobs = Enumerable.Range(0, 12).Select(static key => KernelCluster.Submission(Job, $"sync-{key}")).ToList();
        foreach (var job in jobs) Assert.IsType<Submitted>(cluster.Ask(1, job));
        cluster.RunFor((int)Forgetting.Retention.TotalMilliseconds);
        if (losesDefinitions) cluster.Loses = static send => HasDefinition(send.Message);
        var taken = jobs.ToList();
        for (var tries = 0; tries < 1_000 && taken.Count > 0; tries++)
        {
            taken.RemoveAll(job => cluster.Ask(1, job) is Submitted { Existing: false });
            cluster.RunFor(200);
        }

        Assert.Empty(taken);
        cluster.RunFor(60_000);
        var replicas = cluster.Replicas.Values.Concat(Enumerable.Range(1, nodes).Select(cluster.Recovered));
        return replicas.All(replica => jobs.All(job => replica.Find(job.Id)?.Run?.Outcome == WorkflowState.Succeeded));
    }

    private static bool HasDefinition(PeerMessage message) => message switch
    {
        PushCells push => push.Frames.Any(static frame => frame.Cells.Any(static cell => cell.Key.Kind == CellKind.Definition)),
        PeerBatch batch => batch.Messages.Any(HasDefinition),
        _ => false,
    };
}
