using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Replication.Repair;

/// <summary>A node joins and copies a bucket slowly, so another owner plans a chain of at-most-once tasks in the meantime.</summary>
[Trait("Speed", "Slow")]
public sealed class LackedBucketsTests
{
    private const int Tasks = 100;
    private const int Joiner = 4;

    private static readonly NodeId JoinerId = new(Joiner);

    private readonly KernelCluster _cluster = new(4, absent: 1, adjust: static (_, usual) => usual with { Sealing = new() });
    private readonly SubmitCommand _chain = ChainOwnedByJoiner();
    private readonly List<(NodeId From, PeerMessage Message)> _delayed = [];
    private int _mostPlanners;

    public LackedBucketsTests()
    {
        Assert.IsType<Submitted>(_cluster.Ask(1, _chain));
        _cluster.RunFor(200);
        _cluster.IsLost = (from, to, message) =>
        {
            var isDelayed = to == JoinerId && message is RepairCells;
            if (isDelayed) _delayed.Add((from, message));
            return isDelayed;
        };
        _cluster.Join(Joiner);
    }

    // The joiner announces its missing buckets each second. These copies end before, between and just after the announcements.
    public static TheoryData<int> CopyTimesMs => [.. Enumerable.Range(9, 15).Select(static tenths => tenths * 100)];

    private int Bucket => Buckets.BucketOf(_chain.Id.Place);

    private IEnumerable<NodeId> Planners => _cluster.Replicas
        .Where(node => node.Value.IsReady && node.Value.Placement!.Plans(Bucket) && !node.Value.IsInInitialSync(Bucket))
        .Select(static node => node.Key);

    [Theory]
    [MemberData(nameof(CopyTimesMs))]
    [Trait("Speed", "Long")]
    public void A_bucket_has_one_planner_whenever_its_copy_ends(int copyMs)
    {
        RunAndCountPlanners(copyMs);
        Assert.True(_cluster.Replicas[JoinerId].IsInInitialSync(Bucket));

        FinishCopy();

        AssertJoinerTakesOverAlone();
    }

    [Fact]
    public void A_node_that_restarts_during_its_copy_retracts_its_announcement()
    {
        // A task that was running on the joiner would be lost with it.
        _cluster.SetDraining(Joiner, isDraining: true);
        RunAndCountPlanners(1_500);
        Assert.NotEqual(JoinerId, Assert.Single(Planners));

        _cluster.Silence(Joiner);
        _cluster.RunFor(100);
        _cluster.IsLost = static (_, _, _) => false;
        _cluster.Reboot(Joiner);

        AssertJoinerTakesOverAlone();
    }

    [Fact]
    public void An_owner_with_a_full_disk_learns_that_the_copy_has_ended()
    {
        RunAndCountPlanners(1_500);
        var standIn = (int)Assert.Single(Planners).Value;

        _cluster.SetDiskFull(standIn, isFull: true);
        FinishCopy();
        _cluster.RunFor(2_500);
        _cluster.SetDiskFull(standIn, isFull: false);

        AssertJoinerTakesOverAlone();
    }

    private void FinishCopy()
    {
        _cluster.IsLost = static (_, _, _) => false;
        foreach (var (from, message) in _delayed) _cluster.Give((int)from.Value, Joiner, message);
    }

    private void RunAndCountPlanners(int ms)
    {
        for (var elapsed = 0; elapsed < ms; elapsed++)
        {
            _cluster.RunFor(1);
            _mostPlanners = Math.Max(_mostPlanners, Planners.Count());
        }
    }

    private void AssertJoinerTakesOverAlone()
    {
        RunAndCountPlanners(10_000);
        Assert.Equal((1, Tasks), (_mostPlanners, _cluster.Started));
        Assert.Equal([JoinerId], Planners);
        var shown = Assert.IsType<Shown>(_cluster.Ask(Joiner, new GetCommand("default", _chain.Id, TimeSpan.Zero)));
        Assert.Equal(WorkflowState.Succeeded, shown.View.State);
    }

    private static SubmitCommand ChainOwnedByJoiner()
    {
        var tasks = Enumerable.Range(0, Tasks).Select(static number =>
        {
            var previous = number == 0 ? "" : $"\"t{number - 1}\"";
            return $$"""{"id":"t{{number}}","tool":"builtin:delay","arguments":{"ms":30},"depends_on":[{{previous}}]}""";
        });
        var document = $$"""{"defaults":{"at_most_once":true},"tasks":[{{string.Join(',', tasks)}}]}""";
        var map = BucketMap.Build(7, Enumerable.Range(1, 4).Select(static node => new RingMember(new NodeId((ulong)node), "")), 3);
        return Enumerable.Range(0, 1_000)
            .Select(number => KernelCluster.Submission(document, $"chain-{number}"))
            .First(chain => map.HomeOwners(Buckets.BucketOf(chain.Id.Place))[0] == JoinerId);
    }
}
