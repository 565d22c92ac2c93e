using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Holds;

/// <summary>Which of two members is a quorum by itself after a restart. A compensation needs that quorum, and so reveals it.</summary>
public sealed class StoppedPartnerTests
{
    private const string FailingOrder = """
        {tasks: [{id: charge, echo(paid), compensate: {echo(refund)}}, {id: ship, depends_on: [charge], fail()}]}
        """;

    private readonly HashSet<int> _draining = [];
    private readonly KernelCluster _cluster;
    private int _orders;

    public StoppedPartnerTests()
    {
        _cluster = new KernelCluster(2, meta: (node, usual) => usual with { IsDraining = _draining.Contains(node) });
        _cluster.CatchUp();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_remaining_member_acts_alone_after_each_restart(bool isGraceful)
    {
        RaiseLevel();
        Stop(2);

        for (var restarts = 0; restarts < 2; restarts++)
        {
            if (isGraceful) Stop(1);
            else _cluster.Kill(1);
            Start(1);

            Assert.True(ActsAlone(1));
        }
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    [InlineData(2, 2)]
    public void After_both_have_stopped_only_the_last_acts_alone(int last, int returning)
    {
        RaiseLevel();
        Stop(3 - last);
        Stop(last);

        Start(returning);

        Assert.Equal(returning == last, ActsAlone(returning));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void After_both_have_drained_at_once_neither_acts_alone(int returning)
    {
        RaiseLevel();
        Drain(1, 2);
        Stop(2);
        Stop(1);

        Start(returning);

        Assert.False(ActsAlone(returning));
    }

    [Fact]
    public void A_shutdown_that_was_not_heard_gives_no_permission()
    {
        RaiseLevel();
        _cluster.Kill(2);
        Stop(1);
        _draining.Add(2);

        Start(1);

        Assert.False(ActsAlone(1));
    }

    [Fact]
    public void A_crash_before_the_permission_is_on_disk_loses_only_the_permission()
    {
        RaiseLevel();
        var records = _cluster.LogOf(1).Count;
        Stop(2);
        _cluster.Kill(1);
        _cluster.SetLogBack(1, records);

        Start(1);

        Assert.False(ActsAlone(1));
    }

    [Fact]
    public void The_log_has_lost_the_permission_before_the_partner_gets_a_response_to_its_repair()
    {
        RaiseLevel();
        Stop(2);
        int? recordsAtResponse = null;
        _cluster.IsLost = (from, _, message) =>
        {
            if (from.Value == 1 && message is RepairDigests or RepairGroups) recordsAtResponse ??= _cluster.LogOf(1).Count;
            return false;
        };

        // The partner keeps its epoch, and node 1 isn't told of its return, so only the repair itself can end the permission.
        _draining.Remove(2);
        _cluster.Revive(2, toldTo: [2]);
        _cluster.RunUntil(() => recordsAtResponse is not null, 60_000);
        _cluster.Kill(1);
        _cluster.SetLogBack(1, recordsAtResponse!.Value);
        Stop(2);
        Start(1);

        Assert.False(ActsAlone(1));
    }

    [Fact]
    public void A_damaged_log_voids_the_permission_permanently()
    {
        RaiseLevel();
        Stop(2);
        _cluster.Kill(1);
        _cluster.Reboot(1, toldTo: []);
        _cluster.Replicas[new NodeId(1)].LoseBlock(Buckets.System);
        _cluster.Announce();
        Assert.False(ActsAlone(1));

        _cluster.Kill(1);
        Start(1);

        Assert.False(ActsAlone(1));
    }

    [Fact]
    public void An_old_copy_of_the_log_is_void_once_the_partner_is_known_to_have_started_again()
    {
        RaiseLevel();
        Stop(2);
        var records = _cluster.LogOf(1).Count;
        Start(2);
        Stop(1);
        Stop(2);
        _cluster.SetLogBack(1, records);

        Start(1);

        Assert.False(ActsAlone(1));
    }

    [Fact]
    public void An_old_copy_of_the_log_is_void_once_the_partner_is_heard_from_whatever_the_member_list_says()
    {
        RaiseLevel();
        Stop(2);
        var records = _cluster.LogOf(1).Count;
        _draining.Remove(2);
        _cluster.Revive(2);
        _cluster.RunFor(3_000);
        Stop(1);
        Stop(2);
        _cluster.SetLogBack(1, records);

        _draining.Remove(1);
        _cluster.Reboot(1);
        _cluster.Give(2, 1, new ClockAsk(0));
        _cluster.RunFor(3_000);

        Assert.False(ActsAlone(1));
    }

    [Fact]
    public void Below_level_7_a_restart_ends_the_permission()
    {
        Stop(2);
        Assert.True(ActsAlone(1));
        Stop(1);

        Start(1);

        Assert.False(ActsAlone(1));
    }

    [Fact]
    public void A_permission_is_stored_when_the_level_rises()
    {
        Stop(2);
        RaiseLevel();
        Stop(1);

        Start(1);

        Assert.True(ActsAlone(1));
    }

    [Fact]
    public void The_remaining_member_answers_lookups_after_a_restart_but_needs_force_to_remove_its_partner()
    {
        RaiseLevel();
        Stop(2);
        Stop(1);

        Start(1);

        Assert.Equal("KEY_NOT_FOUND", CodeOf(new FindCommand("default", "unknown")));
        Assert.Equal("SCHEDULE_NOT_FOUND", CodeOf(new ScheduleCommand("default", "unknown", ScheduleAction.Get)));
        Assert.Equal("NO_MAJORITY", CodeOf(new RemoveMemberCommand(new NodeId(2), Force: false)));

        string CodeOf(Command command) => Assert.IsType<Refused>(_cluster.Ask(1, command)).Code;
    }

    private void RaiseLevel()
    {
        Assert.IsType<LevelAccepted>(_cluster.Ask(1, new RaiseLevelCommand(ClusterVersion.V7)));
        _cluster.RunFor(1_000);
    }

    private void Drain(params int[] nodes)
    {
        _draining.UnionWith(nodes);
        _cluster.Announce();
        _cluster.RunFor(100);
    }

    private void Stop(int node)
    {
        Drain(node);
        _cluster.Kill(node);
        _cluster.RunFor(100);
    }

    private void Start(int node)
    {
        _draining.Remove(node);
        _cluster.Reboot(node);
        _cluster.RunFor(3_000);
    }

    private bool ActsAlone(int node)
    {
        _cluster.RunFor(1_000);
        var before = _cluster.Started;
        Assert.IsType<Submitted>(_cluster.Ask(node, KernelCluster.Submission(Loose.Json(FailingOrder), $"order-{_orders++}")));
        _cluster.RunFor(3_000);
        Assert.InRange(_cluster.Started - before, 2, 3);
        return _cluster.Started - before == 3;
    }
}
