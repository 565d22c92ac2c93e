using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Execution;

/// <summary>Workers and nodes that have said that they stop, and then end without a word about their attempts.</summary>
public sealed class OrderlyStopTests
{
    private static readonly NodeId Self = new(1);
    private static readonly NodeId Other = new(2);

    [Fact]
    public void A_task_survives_any_number_of_workers_that_drain_and_end()
    {
        var task = AfterDeployments();
        Assert.Equal((TaskState.Running, 13), (task.State, task.Attempt));
    }

    [Fact]
    public void A_task_that_may_run_at_most_once_is_not_repeated()
    {
        var task = AfterDeployments(",\"at_most_once\":true");
        Assert.Equal((TaskState.Failed, 1, "LOST"), (task.State, task.Attempt, task.Failure!.Code));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_stop_of_a_member_is_remembered_when_it_has_started_again(bool wasDraining)
    {
        var table = new MemberTable();
        table.Merge(Record(Self, 1, isDraining: false));
        table.Merge(Record(Other, 4, wasDraining));
        table.Merge(Record(Other, 5, isDraining: false));
        var placement = PlacementView.Build(7, 3, Self, table.Snapshot(), null);

        Assert.Equal([false, wasDraining, false], new ulong[] { 3, 4, 5 }.Select(epoch => placement.WasStopped(Other, epoch)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_node_that_is_killed_while_it_drains_knows_that_in_its_next_life(bool staysDraining)
    {
        var (outbox, now) = (new Outbox(), new Now(1, 1_700_000_000_000));
        var setup = new MembershipSetup { Id = Self, Epoch = 1, ClusterId = 7, Meta = Record(Self, 1, isDraining: false).Meta };
        var first = new MembershipCore(setup, new SwimOptions(), new Prng(1));
        first.Start(now, outbox);
        first.Announce(now, setup.Meta with { IsDraining = true }, outbox);
        first.Announce(now, setup.Meta with { IsDraining = staysDraining }, outbox);
        Assert.True(KnownMembers.TryDecode(KnownMembers.Encode(outbox.Items.OfType<PersistKnown>().Last().Snapshot), out var known));

        var second = new MembershipCore(setup with { Epoch = 2, Known = known }, new SwimOptions(), new Prng(2));
        second.Start(now, outbox);

        Assert.Equal(staysDraining, PlacementView.Build(7, 3, Self, second.Members, null).WasStopped(Self, 1));
    }

    [Fact]
    public void A_node_tells_its_latest_stops_from_its_crashes_over_many_restarts()
    {
        var now = new Now(1, 1_700_000_000_000);
        var setup = new MembershipSetup { Id = Self, Epoch = 1, ClusterId = 7, Meta = Record(Self, 1, isDraining: false).Meta };
        var members = MembersSnapshot.Empty;
        for (var epoch = 1UL; epoch <= 13; epoch++)
        {
            Assert.True(KnownMembers.TryDecode(KnownMembers.Encode(members), out var known, out var stopped));
            var restart = setup with { Epoch = epoch, Known = known, StoppedEpochs = stopped };
            var core = new MembershipCore(restart, new SwimOptions(), new Prng(1));
            core.Start(now, new Outbox());
            core.Announce(now, setup.Meta with { IsDraining = epoch is not (7 or 11) }, new Outbox());
            members = core.Members;
        }

        var placement = PlacementView.Build(7, 3, Self, members, null);

        Assert.Equal([3, 4, 5, 6, 8, 9, 10, 12], Enumerable.Range(1, 13).Where(epoch => placement.WasStopped(Self, (ulong)epoch)));
    }

    private static MemberRecord Record(NodeId id, ulong epoch, bool isDraining) =>
        new(id, epoch, 0, MemberState.Alive,
            new MemberMeta($"n{id.Value}", "h", 1, 2, 3, "", 1) { Level = ClusterVersion.Latest, IsDraining = isDraining });

    private static TaskView AfterDeployments(string fields = "")
    {
        var node = new WorkerKernel();
        var worker = node.Connect();
        var submit = node.Submission(fields: fields);
        node.Ask(submit);
        for (var version = 0; version < 12; version++)
        {
            node.Pass(45_000);
            node.Say(worker, new WorkerDrains());
            node.Say(worker, new WorkerGone());
            worker = node.Connect();
        }

        node.Pass(45_000);
        return ((Shown)node.Ask(new GetCommand("default", submit.Id, TimeSpan.Zero))!).View.Tasks[0];
    }
}
