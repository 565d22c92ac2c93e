using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication.Repair;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Replication.Writers;

/// <summary>Contexts with very many writers, on whole kernels.</summary>
public sealed class CrowdedContextTests
{
    private const string Short = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""";
    private const int Stranger = 99;

    [Theory]
    [InlineData(64, true)]
    [InlineData(512, false)]
    public void A_full_context_takes_no_new_work_and_its_planner_stays_who_it_was(int writers, bool areOfMembers)
    {
        var cluster = new KernelCluster(3);
        var known = KernelCluster.Submission(Short, "known");
        var bucket = Buckets.BucketOf(known.Id.Place);
        var acting = cluster.Replicas[new NodeId(1)].Placement!.ActingOwners(bucket);
        var first = (int)acting[0].Value;
        cluster.Kill(first);
        Assert.IsType<Submitted>(cluster.Ask((int)acting[1].Value, known));
        cluster.RunFor(2_000);
        cluster.Revive(first);
        cluster.RunFor(3_000);
        // The second owner writes there, the first does not.
        var others = Enumerable.Range(1, writers - 1).Select(static at => (ulong)at);
        if (areOfMembers) TellWithCells(cluster, known.Id, others.Select(birth => WriterId.Of(WriterId.FamilyOf(acting[2]), birth)));
        else Tell(cluster, bucket, [1, 2, 3], others.Select(static family => WriterId.Of(family, 5)));
        cluster.RunFor(300);
        Assert.Equal(writers, cluster.Replicas[acting[0]].Held.Single(held => held.Number == bucket).Context.WriterCount);
        Assert.All(cluster.Replicas.Values, replica => Assert.Equal(acting, replica.Placement!.ActingOwners(bucket)));
        Assert.Equal("TOO_MANY_WRITERS", Assert.IsType<Refused>(cluster.Ask(1, AnotherIn(bucket))).Code);
        Assert.True(Assert.IsType<Submitted>(cluster.Ask(1, known)).Existing);
    }

    [Fact]
    public void Where_there_are_many_writers_those_given_up_go_at_once_while_a_member_is_down_and_are_not_learned_back()
    {
        var cluster = new KernelCluster(4);
        var map = cluster.Replicas[new NodeId(1)].Placement!.Map;
        var bucket = Enumerable.Range(0, Buckets.Count).First(bucket => !map.IsHomeOwner(bucket, new NodeId(4)));
        cluster.Kill(4);
        var lives = Enumerable.Range(1, 60).Select(at => WriterId.Of(7, WriterId.BirthAt(cluster.NowMs - 60_000) + (ulong)at)).ToList();
        Tell(cluster, bucket, [1, 2, 3], lives);
        cluster.RunFor(300);
        AssertLast();
        Tell(cluster, bucket, [1], lives.Take(40));
        cluster.RunFor(3_000);
        AssertLast();

        void AssertLast()
        {
            for (var node = 1; node <= 3; node++)
                Assert.Equal([lives[^1]], cluster.Replicas[new NodeId((ulong)node)].Held.Single(held => held.Number == bucket).Context.Vector.Keys);
        }
    }

    // Of the writers of one member, all but the newest are dropped unless a cell names them.
    private static void TellWithCells(KernelCluster cluster, WorkflowId workflow, IEnumerable<ulong> writers)
    {
        var cells = writers.Select(writer => new Cell(
            new CellKey(workflow, (CellKind)0x9E, new Subkey(writer)), HlcTimestamp.From(cluster.NowMs, 0), new NodeId(Stranger), new Dot(writer, 1), new byte[] { 1 }));
        Tell(cluster, Buckets.BucketOf(workflow.Place), [1, 2, 3], writers, [.. cells]);
    }

    private static void Tell(KernelCluster cluster, int bucket, int[] nodes, IEnumerable<ulong> writers, params Cell[] cells)
    {
        var context = new DotContext();
        foreach (var writer in writers) context.AddRange(writer, 1, 2);
        foreach (var node in nodes) cluster.Give(Stranger, node, new RepairCells(0, DeltaFrame.Repair(bucket, cells, context.Clone()), 0, true));
        cluster.RunFor(10);
    }

    private static SubmitCommand AnotherIn(int bucket)
    {
        var definition = KernelCluster.Submission(Short).Definition.ToArray();
        var key = Enumerable.Range(0, 1_000_000).Select(static at => $"other-{at}").First(key => Buckets.BucketOf(WorkflowId.FromKey("default", key, definition, []).Place) == bucket);
        return KernelCluster.Submission(Short, key);
    }
}
