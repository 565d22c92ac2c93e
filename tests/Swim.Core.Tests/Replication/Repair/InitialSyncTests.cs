using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Replication.Repair;

/// <summary>New owners among kernels on virtual time, while nobody tells them what they lack.</summary>
[Trait("Speed", "Slow")]
public sealed class InitialSyncTests
{
    [Fact]
    public void A_new_owner_that_nobody_has_told_yet_says_neither_yes_nor_no()
    {
        var cluster = Joined(out var known, out _);
        // Everything comes but the cells: what differs is named again and again.
        cluster.IsLost = static (_, to, message) => message is RepairCells && to == new NodeId(4);
        cluster.RunFor(1_500);
        Assert.True(cluster.Replicas[new NodeId(4)].IsReady);
        foreach (var command in (Command[])[new GetCommand("default", known.Id, TimeSpan.Zero), new CancelCommand("default", known.Id), known])
            Assert.Equal(("NOT_YET_HERE", RefusalReason.Unavailable), CodeOf(cluster.AskOwner(4, command)));
        Assert.Equal(0, cluster.Replicas[new NodeId(4)].WorkflowCount);
    }

    [Fact]
    public void Others_are_answered_by_the_owners_that_know()
    {
        var cluster = Joined(out var known, out var unknown);
        for (var node = 1; node <= 4; node++) Assert.IsType<Shown>(cluster.Ask(node, new GetCommand("default", known.Id, TimeSpan.Zero), 400));
        Assert.IsType<Submitted>(cluster.Ask(4, unknown, 900));
    }

    [Fact]
    public void Buckets_whose_owners_did_not_change_are_planned_meanwhile()
    {
        var cluster = Joined(out _, out _);
        var map = cluster.Replicas[new NodeId(1)].Placement!.Map;
        var mine = Keys("other-").First(submit => !map.IsHomeOwner(Buckets.BucketOf(submit.Id.Place), new NodeId(4)));
        cluster.Ask(1, mine, 400);
        Assert.Equal(WorkflowState.Succeeded, Assert.IsType<Shown>(cluster.Ask(1, new GetCommand("default", mine.Id, TimeSpan.FromSeconds(5)), 500)).View.State);
        Assert.True(cluster.Replicas[new NodeId(4)].InitialSyncCount > 0);
    }

    [Fact]
    public void A_node_that_decides_alone_waits_only_a_second_for_silent_members()
    {
        var cluster = Joined(out _, out var unknown, decidesAlone: true);
        cluster.RunFor(700);
        Assert.NotEqual(0, cluster.Replicas[new NodeId(4)].InitialSyncCount);

        cluster.RunFor(600);

        Assert.Equal(0, cluster.Replicas[new NodeId(4)].InitialSyncCount);
        Assert.IsType<Submitted>(cluster.AskOwner(4, unknown));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Silent_members_are_waited_for_until_they_are_dead_or_a_minute_has_passed(bool areDead)
    {
        var cluster = Joined(out _, out var unknown);
        var joined = cluster.Replicas[new NodeId(4)];
        cluster.RunFor(areDead ? 5_000 : 59_000);
        Assert.Equal(("NOT_YET_HERE", RefusalReason.Unavailable), CodeOf(cluster.AskOwner(4, unknown)));

        if (areDead) cluster.Cut(4);
        cluster.RunFor(areDead ? 200 : 1_200);
        Assert.Equal((true, 0), (joined.IsReady, joined.InitialSyncCount));
        Assert.IsType<Submitted>(cluster.AskOwner(4, unknown));
    }

    [Fact]
    public void A_new_owner_leaves_lists_to_the_others_until_silent_members_have_responded()
    {
        var cluster = Joined(out var known, out _);
        var bucket = Buckets.BucketOf(known.Id.Place);
        var list = new ListCommand("default", ListPlace.Start, 100, 0, "", "", BucketSet.All());
        cluster.RunFor(1_300);
        Assert.True(Assert.IsType<Listed>(cluster.AskOwner(4, list)).Missing.Contains(bucket));
        var whole = Assert.IsType<Listed>(cluster.Ask(4, list));
        Assert.True(whole.Missing.IsEmpty);
        Assert.Contains(whole.Workflows, workflow => workflow.Place.Id == known.Id);

        cluster.IsLost = static (_, _, _) => false;
        cluster.RunFor(5_000);
        var part = Assert.IsType<Listed>(cluster.AskOwner(4, list));
        Assert.False(part.Missing.Contains(bucket));
        Assert.Contains(part.Workflows, workflow => workflow.Place.Id == known.Id);
    }

    [Fact]
    public void One_that_goes_on_answering_is_waited_for()
    {
        var cluster = Joined(out var known, out _);
        var joined = cluster.Replicas[new NodeId(4)];
        var bucket = Buckets.BucketOf(known.Id.Place);
        cluster.IsLost = static (_, to, message) => message is RepairCells && to == new NodeId(4);
        cluster.RunFor(5_000);
        Assert.True(joined.IsInInitialSync(bucket));
        cluster.IsLost = static (_, _, _) => false;
        cluster.RunFor(5_000);
        Assert.Equal((false, 0), (joined.IsInInitialSync(bucket), joined.InitialSyncCount));
        Assert.NotNull(joined.Find(known.Id)?.Submission);
    }

    [Fact]
    public void A_former_owner_that_has_not_heard_of_the_new_ring_tells_all_the_same()
    {
        var cluster = new KernelCluster(4, absent: 1);
        var known = MineAfter(4, "known-");
        cluster.Ask(1, known);
        cluster.RunFor(2_000);
        cluster.Join(4, toldTo: [4]);
        cluster.RunFor(500);
        Assert.NotNull(cluster.Replicas[new NodeId(4)].Find(known.Id)?.Submission);
    }

    [Fact]
    public void What_a_former_owner_takes_before_it_hears_of_the_new_ring_is_waited_for()
    {
        var cluster = new KernelCluster(4, absent: 1);
        var late = MineAfter(4, "late-");
        cluster.Join(4, toldTo: [4]);
        cluster.RunFor(450);
        Assert.NotEqual(0, cluster.Replicas[new NodeId(4)].InitialSyncCount);
        cluster.Ask(1, late);
        Assert.Null(cluster.Replicas[new NodeId(4)].Find(late.Id)?.Submission);
        cluster.Join(4);
        cluster.RunFor(300);
        Assert.NotNull(cluster.Replicas[new NodeId(4)].Find(late.Id)?.Submission);
        Assert.Equal(0, cluster.Replicas[new NodeId(4)].InitialSyncCount);
    }

    [Fact]
    public void Members_that_stay_on_another_ring_are_not_waited_for_for_ever()
    {
        var cluster = new KernelCluster(4, absent: 1);
        cluster.Join(4, toldTo: [4]);
        cluster.RunFor(10_900);
        Assert.NotEqual(0, cluster.Replicas[new NodeId(4)].InitialSyncCount);
        cluster.RunFor(500);
        Assert.Equal(0, cluster.Replicas[new NodeId(4)].InitialSyncCount);
    }

    [Fact]
    public void A_second_change_of_the_ring_leaves_them_as_long_again_to_agree()
    {
        var cluster = new KernelCluster(5, absent: 2);
        cluster.Join(4, toldTo: [4]);
        cluster.RunFor(10_500);
        cluster.Join(5, toldTo: [4, 5]);
        cluster.RunFor(1_500);
        Assert.NotEqual(0, cluster.Replicas[new NodeId(4)].InitialSyncCount);
        cluster.RunFor(10_500);
        Assert.Equal(0, cluster.Replicas[new NodeId(4)].InitialSyncCount);
    }

    [Fact]
    public void The_system_bucket_may_arrive_before_all_that_is_waited_for()
    {
        var cluster = new KernelCluster(5, absent: 1);
        var known = MineAfter(5, "known-");
        cluster.Ask(1, known);
        cluster.Kill(4);
        Assert.IsType<MemberRemoved>(cluster.Ask(1, new RemoveMemberCommand(new NodeId(4), false)));
        cluster.RunFor(2_000);
        cluster.IsLost = static (from, to, _) => from == new NodeId(2) && to == new NodeId(5);
        cluster.Join(5);
        var (joined, removals) = (cluster.Replicas[new NodeId(5)], cluster.Replicas[new NodeId(1)].DigestOf(Buckets.System));
        for (var turn = 0; turn < 1_000 && joined.DigestOf(Buckets.System) != removals; turn++) cluster.RunFor(1);
        Assert.Equal(removals, joined.DigestOf(Buckets.System));
        Assert.True(joined.IsInInitialSync(Buckets.BucketOf(known.Id.Place)));
    }

    // Node 4 joins three others and gets no word of repair from them.
    private static KernelCluster Joined(out SubmitCommand known, out SubmitCommand unknown, bool decidesAlone = false)
    {
        var cluster = new KernelCluster(4, absent: 1, adjust: decidesAlone ? KernelCluster.DecidingAlone : null);
        known = MineAfter(4, "known-");
        unknown = MineAfter(4, "unknown-");
        Assert.IsType<Submitted>(cluster.Ask(1, known));
        cluster.RunFor(2_000);
        cluster.IsLost = static (_, to, message) => to == new NodeId(4) && message is RepairDigests or RepairCells or RepairOpen;
        cluster.Join(4);
        cluster.RunFor(20);
        return cluster;
    }

    // One whose bucket the last of so many nodes owns as the first: it is asked before the others.
    private static SubmitCommand MineAfter(int nodes, string prefix)
    {
        var map = BucketMap.Build(7, Enumerable.Range(1, nodes).Select(static node => new RingMember(new NodeId((ulong)node), "")), 3);
        return Keys(prefix).First(submit => map.HomeOwners(Buckets.BucketOf(submit.Id.Place)).IndexOf(new NodeId((ulong)nodes)) == 0);
    }

    private static IEnumerable<SubmitCommand> Keys(string prefix) =>
        Enumerable.Range(0, 1_000).Select(i => KernelCluster.Submission("""{"tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":1}}]}""", $"{prefix}{i}"));

    private static (string Code, RefusalReason Reason) CodeOf(Reply reply)
    {
        var refused = Assert.IsType<Refused>(reply);
        return (refused.Code, refused.Reason);
    }
}
