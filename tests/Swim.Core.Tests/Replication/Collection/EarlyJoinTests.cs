using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Replication.Collection;

/// <summary>A cluster with old work meets another before it has written its origin.</summary>
[Trait("Speed", "Slow")]
public sealed class EarlyJoinTests
{
    private const int Jobs = 8;
    private const string Short = "{tasks:[{id:a, echo(1)}]}";
    private const string Waiting = "{retention:1h, tasks:[{id:w, wait_for:{event:go}}]}";

    private static readonly ForgettingOptions Forgetting = new()
    {
        Retention = TimeSpan.FromSeconds(10),
        Grace = TimeSpan.FromSeconds(20),
        HintTtl = TimeSpan.FromSeconds(5),
    };

    [Theory]
    [InlineData(1, 1, false)]
    [InlineData(1, 1, true)]
    [InlineData(2, 1, false)]
    [InlineData(1, 3, false)]
    [InlineData(3, 3, false)]
    [InlineData(3, 3, true)]
    [Trait("Speed", "Long")]
    public void Data_of_an_earlier_release_merges_whole_at_its_first_start(int first, int second, bool areBothOld) =>
        Assert.Equal((Jobs, 0, true), AfterUpgrade(first, second, areBothOld));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Speed", "Long")]
    public void Work_that_grew_old_during_a_stop_or_a_sleep_is_kept(bool sleeps)
    {
        var two = new TwoClusters(2, 1, oldNodes: 0);
        two.SubmitJobs(waitsAt: 1, deletesAt: 3);
        two.SubmitJobs(waitsAt: 1, deletesAt: 3);
        two.Cluster.RunFor(100);
        two.Cluster.StopAll(two.First, forMs: 80_000);
        Assert.Equal(0, two.Cluster.Replicas[new NodeId(1)].OriginCellCount);
        if (sleeps) two.Cluster.WakeJoined(two.First);
        else two.Cluster.RestartJoined(two.First);
        Assert.Equal((Jobs, 0, true), two.Finish());
    }

    [Fact]
    public void Nothing_is_quarantined_while_the_origins_are_on_their_way()
    {
        var two = Old(1, 1, areBothOld: true);
        two.Upgrade([1, 2]);
        two.Cluster.IsLost = static (_, _, message) => PeerBatch.PartsOf(message).Any(CarriesOrigin);
        two.Cluster.RunFor(5_000);
        two.Cluster.IsLost = static (_, _, _) => false;
        Assert.Equal((Jobs, 0, true), two.Finish());
    }

    [Fact]
    public void A_lone_node_writes_its_origin_only_after_its_first_exchange()
    {
        var two = Old(1, 1, areBothOld: false);
        two.Cluster.IsLost = static (_, _, _) => true;
        two.Upgrade([1]);
        two.Cluster.RunFor(500);
        Assert.Equal(0, two.OriginsBy(1));

        two.Cluster.IsLost = static (_, _, _) => false;

        Assert.Equal((Jobs, 0, true), two.Finish());
        Assert.Equal(1, two.OriginsBy(1));
    }

    [Fact]
    public void A_node_that_stops_between_the_join_and_its_origin_writes_it_at_the_next_start()
    {
        var two = Old(1, 1, areBothOld: false);
        var cluster = two.Cluster;
        two.Upgrade([1]);
        cluster.RunUntil(() => cluster.Replicas[new NodeId(1)].OriginCellCount > 0, 1_000);
        cluster.StopAll([1], forMs: 2_000);
        Assert.Equal((1, 0), (cluster.Recovered(1).OriginCellCount, two.OriginsBy(1)));
        cluster.Adjust = static (_, usual) => usual with { Forgetting = Forgetting, KnownMembers = [], HasPendingOrigin = true };
        cluster.RestartJoined([1]);
        Assert.Equal((Jobs, 0, true), two.Finish());
    }

    [Fact]
    public void An_upgrade_of_all_members_at_once_is_no_join()
    {
        var two = new TwoClusters(3, 0, oldNodes: 3);
        two.SubmitJobs(waitsAt: 1, deletesAt: 0);
        two.Cluster.RunFor(30_000);

        two.Upgrade(two.First);

        Assert.Equal((Jobs / 2, 0, false), two.Finish());
        Assert.All(two.Cluster.Replicas.Values, static replica => Assert.Equal(1, replica.OriginCellCount));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_copy_of_a_directory_from_before_the_origin_brings_no_deleted_job_back()
    {
        const string Mail = "{tasks:[{id:w, wait_for:{delay:5s}}, {id:a, depends_on:[w], echo(1)}]}";
        var cluster = new TwoClusters(3, 0, oldNodes: 0).Cluster;
        for (var job = 0; job < Jobs; job++) Submit(cluster, 1, Mail, job);
        cluster.RunFor(1_000);
        var copied = cluster.LogOf(3).Count;
        cluster.RunFor(90_000);
        cluster.StopAll([3], forMs: 2_000);
        cluster.SetLogBack(3, copied);
        Assert.True(cluster.Recovered(3).IsMissingOrigin(cluster.NowMs));
        cluster.RestartJoined([3]);
        cluster.RunFor(8_000);
        Assert.Equal((Jobs, 0), (cluster.Started, cluster.Replicas.Values.Sum(static replica => replica.WorkflowCount)));
    }

    private static bool CarriesOrigin(PeerMessage message) => message switch
    {
        PushCells push => push.Frames.Any(static frame => frame.Bucket == Buckets.System),
        GossipCells => true,
        RepairCells cells => cells.Frame.Cells.Any(static cell => cell.Key.Kind == CellKind.ClusterOrigin),
        _ => false,
    };

    private static (int Finished, long Quarantined, bool IsJoin) AfterUpgrade(int first, int second, bool areBothOld)
    {
        var two = Old(first, second, areBothOld);
        two.Upgrade([.. Enumerable.Range(1, areBothOld ? first + second : first)]);
        return two.Finish();
    }

    // Each cluster has deleted a job in every bucket in which the other has one that waits.
    private static TwoClusters Old(int first, int second, bool areBothOld)
    {
        var two = new TwoClusters(first, second, oldNodes: areBothOld ? first + second : first);
        two.SubmitJobs(waitsAt: 1, deletesAt: first + 1);
        two.SubmitJobs(waitsAt: first + 1, deletesAt: 1);
        two.Cluster.RunFor(80_000);
        Assert.Equal(Jobs, two.Cluster.Replicas.Values.Sum(static replica => replica.CollectedCount));
        Assert.Equal(0, two.Cluster.Replicas.Values.Sum(static replica => replica.TombstoneCount));
        Assert.Equal(0, two.Cluster.Replicas[new NodeId(1)].OriginCellCount);
        return two;
    }

    private static WorkflowId Submit(KernelCluster cluster, int node, string document, int key) =>
        Assert.IsType<Submitted>(cluster.Ask(node, KernelCluster.Submission(Loose.Json(document), $"job-{key}"))).Id;

    private sealed class TwoClusters
    {
        private readonly List<WorkflowId> _waiting = [];
        private int _oldNodes;

        public TwoClusters(int first, int second, int oldNodes)
        {
            _oldNodes = oldNodes;
            First = [.. Enumerable.Range(1, first)];
            Cluster = new KernelCluster(
                first + second, absent: first + second,
                adjust: (node, usual) => usual with { Forgetting = Forgetting, WritesOrigins = node > _oldNodes });
            Cluster.StartApart(First);
            if (second > 0) Cluster.StartApart([.. Enumerable.Range(first + 1, second)]);
            Cluster.RunFor(2_000);
        }

        public KernelCluster Cluster { get; }

        public int[] First { get; }

        public void SubmitJobs(int waitsAt, int deletesAt)
        {
            for (var job = 0; job < Jobs / 2; job++)
            {
                if (deletesAt > 0) Submit(Cluster, deletesAt, Short, _waiting.Count);
                _waiting.Add(Submit(Cluster, waitsAt, Waiting, _waiting.Count));
            }
        }

        public void Upgrade(int[] nodes)
        {
            Cluster.StopAll(nodes, forMs: 2_000);
            _oldNodes = 0;
            Cluster.RestartJoined(nodes);
        }

        public int OriginsBy(int node) => Cluster.Recovered(node).Held.Where(static bucket => bucket.Number == Buckets.System)
            .SelectMany(static bucket => bucket.Cells).Count(cell => cell.Key == ClusterOriginTracker.KeyOfOrigin(new NodeId((ulong)node)));

        /// <summary>Lets the marks count again, and then sends each job its event.</summary>
        public (int Finished, long Quarantined, bool IsJoin) Finish()
        {
            Cluster.RunFor(40_000);
            foreach (var id in _waiting) Cluster.Ask(1, new SignalCommand("default", id, "go", "1", "1"u8.ToArray()));
            Cluster.RunFor(1_000);
            var finished = _waiting.Count(id => Cluster.Ask(1, new GetCommand("default", id, default)) is Shown { View.State: WorkflowState.Succeeded });
            var quarantined = Cluster.Notices.OfType<WorkflowSetAside>().Count();
            return (finished, quarantined, Cluster.Notices.OfType<ClustersJoined>().Any());
        }
    }
}
