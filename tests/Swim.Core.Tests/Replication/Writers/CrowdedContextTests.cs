using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Replication.Writers;

/// <summary>Contexts with very many writers, on whole kernels.</summary>
public sealed class CrowdedContextTests
{
    private const string Short = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""";
    private const int Stranger = 99;
    private const CellKind UnknownKind = (CellKind)0x9E;

    private static SubmitCommand Known => KernelCluster.Submission(Short, KernelCluster.GeneratedKey(1));

    private static int KnownBucket => Buckets.BucketOf(Known.Id.Place);

    [Fact]
    public void With_64_writers_of_members_a_context_takes_no_new_work_and_its_planner_stays_who_it_was()
    {
        var (cluster, acting) = WrittenBySecondOwnerOnly();
        var family = WriterId.FamilyOf(acting[2]);
        var writers = Enumerable.Range(1, 63).Select(birth => WriterId.Of(family, (ulong)birth)).ToList();
        // Of the writers of one member, all but the newest are dropped unless a cell names them.
        Tell(cluster, KnownBucket, [1, 2, 3], writers, [.. writers.Select(writer => CellBy(writer, cluster.NowMs))]);
        AssertFull(cluster, acting, 64);
    }

    [Fact]
    public void With_writers_of_former_members_the_same_holds_at_512()
    {
        var (cluster, acting) = WrittenBySecondOwnerOnly();
        Tell(cluster, KnownBucket, [1, 2, 3], Enumerable.Range(1, 511).Select(static family => WriterId.Of((ulong)family, 5)));
        AssertFull(cluster, acting, 512);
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

    private static (KernelCluster Cluster, NodeId[] Acting) WrittenBySecondOwnerOnly()
    {
        var cluster = new KernelCluster(3);
        NodeId[] acting = [.. cluster.Replicas[new NodeId(1)].Placement!.ActingOwners(KnownBucket)];
        var first = (int)acting[0].Value;
        cluster.Kill(first);
        Assert.IsType<Submitted>(cluster.Ask((int)acting[1].Value, Known));
        cluster.RunFor(2_000);
        cluster.Revive(first);
        cluster.RunFor(3_000);
        return (cluster, acting);
    }

    private static void AssertFull(KernelCluster cluster, NodeId[] acting, int writers)
    {
        cluster.RunFor(300);
        Assert.Equal(writers, cluster.Replicas[acting[0]].Held.Single(static held => held.Number == KnownBucket).Context.WriterCount);
        Assert.All(cluster.Replicas.Values, replica => Assert.Equal(acting, replica.Placement!.ActingOwners(KnownBucket)));
        Assert.Equal("TOO_MANY_WRITERS", Assert.IsType<Refused>(cluster.Ask(1, AnotherIn(KnownBucket))).Code);
        Assert.True(Assert.IsType<Submitted>(cluster.Ask(1, Known)).Existing);
    }

    private static Cell CellBy(ulong writer, long nowMs)
    {
        var key = new CellKey(Known.Id, UnknownKind, new Subkey(writer));
        return new Cell(key, HlcTimestamp.From(nowMs, 0), new NodeId(Stranger), new Dot(writer, 1), new byte[] { 1 });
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
        var key = Enumerable.Range(0, 1_000_000)
            .Select(static at => $"other-{at}")
            .First(key => Buckets.BucketOf(WorkflowId.FromKey("default", key, definition, []).Place) == bucket);
        return KernelCluster.Submission(Short, key);
    }
}
