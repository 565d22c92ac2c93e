using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Simulation.Checkers;
using Swim.Simulation.Everything;
using Swim.Simulation.Faults;
using Swim.Simulation.Nodes;
using Swim.Simulation.Pods;
using Swim.Simulation.Workloads;
using Xunit;

namespace Swim.Simulation.Tests.Scenarios;

/// <summary>The simulated host merges timers, rejects submissions and vetoes acknowledgments, as a real node does.</summary>
[Trait("Speed", "Slow")]
public sealed class HostDecisionTests
{
    private readonly Simulator _cluster = new(1, 3);
    private readonly List<Reply> _replies = [];
    private ulong _jobs;

    private SimNode Node => _cluster.Nodes[0];

    private SimNode Peer => _cluster.Nodes[1];

    [Theory, InlineData(true), InlineData(false)]
    public void Timers_that_become_due_during_a_pause_are_merged_and_no_job_is_left_waiting(bool shedsLoad)
    {
        Start(shedsLoad);
        for (var job = 0; job < 20; job++)
        {
            Submit(Documents.Delayed("job", TimeSpan.FromMilliseconds(90 - (4 * job))));
            Run(0.002);
        }

        foreach (var node in _cluster.Nodes) node.Pause(TimeSpan.FromSeconds(0.2));
        Run(3);

        Assert.Equal(shedsLoad, _cluster.Notices.Of<TimersMerged>() > 0);
        Assert.Equal(20, _cluster.Notices.Of<WorkflowEnded>());
    }

    [Theory, InlineData(true), InlineData(false)]
    [Trait("Speed", "Long")]
    public void A_slow_node_rejects_submissions_until_it_has_caught_up(bool shedsLoad)
    {
        Start(shedsLoad);
        Node.SlowLoop(TimeSpan.FromSeconds(2));
        for (var job = 0; job < 100; job++) Submit();
        Run(1.3);
        var late = Submit();
        Node.SlowLoop(TimeSpan.Zero);
        Run(8);

        Assert.Equal(shedsLoad ? 1 : 0, _replies.Count(static reply => reply is Refused { Code: "BUSY" }));
        Assert.Equal(shedsLoad, Node.Replica!.Find(late) is null);
        Assert.IsType<Submitted>(SubmitAndWait().Reply);
    }

    [Fact]
    public void A_small_node_limits_the_bytes_of_waiting_submissions()
    {
        _cluster.World.Settings = static drawn => drawn with { MemoryBytes = 14 << 20 };
        Start();
        var large = Documents.Job(new string('x', 50_000));
        for (var job = 0; job < 10; job++) Submit(large);

        Assert.Equal("BUSY", Assert.IsType<Refused>(Assert.Single(_replies)).Code);
    }

    [Fact]
    public void A_pod_without_peers_and_database_does_not_acknowledge_the_job_that_its_removal_loses()
    {
        IsolatePod();
        SetDatabase(isCutOff: true);
        var (id, reply) = SubmitAndWait();
        Assert.Equal("NO_REPLICA_REACHABLE", Assert.IsType<Refused>(reply).Code);
        Assert.NotNull(Node.Replica!.Find(id));

        Run(160);
        _cluster.Heal();
        Run(30);

        Assert.All(_cluster.Nodes, node => Assert.Null(node.Replica!.Find(id)));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_flagged_pod_stays_a_member_and_its_job_survives()
    {
        var checker = IsolatePod();
        var (id, reply) = SubmitAndWait();
        Assert.IsType<Submitted>(reply);

        SetDatabase(isCutOff: true);
        Run(160);
        _cluster.Heal();
        Run(60);

        Assert.Null(checker.FindViolation(_cluster));
        Assert.NotNull(Peer.Replica!.Find(id));
        Assert.False(_cluster.World.Discovery!.IsFlagged(0));
    }

    [Theory, InlineData(true), InlineData(false)]
    [Trait("Speed", "Long")]
    public void A_removed_pod_acknowledges_nothing_when_the_database_returns(bool hasRegistered)
    {
        IsolatePod(hasRegistered);
        SetDatabase(isCutOff: true);
        Run(160);
        Assert.Equal(MemberState.Left, Peer.Members!.StateOf(Node.Id));

        SetDatabase(isCutOff: false);

        Assert.IsType<Refused>(SubmitAndWait().Reply);
        Assert.Equal(1, _cluster.Notices.Of<AcknowledgmentVetoed>());
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_forwarded_job_is_acknowledged_only_if_the_pod_with_its_only_copy_is_flagged(bool reachesDatabase)
    {
        _cluster.Deployment = new Deployment(_cluster, spares: 0);
        var checker = DatabaseDiscovery.Start(_cluster);
        Start();
        SubmitAndWait();
        Run(1);
        _replies.Clear();
        foreach (var peer in (int[])[1, 2]) _cluster.Inflict(new DatabaseFault(peer, IsCutOff: !reachesDatabase));

        // Replication stalls, while requests and their answers still get through.
        _cluster.World.RewriteMessage = static (_, message) => message is Forward or ForwardAnswer ? message : new PushCells([]);
        var jobs = Enumerable.Range(0, 8).Select(_ => Submit()).ToList();
        Run(8);

        Assert.Contains(jobs, job => _cluster.Owners.Of(job).First() != Node);
        Assert.Equal(jobs.Count, _replies.OfType<Submitted>().Count());
        Assert.Null(checker.FindViolation(_cluster));
    }

    [Fact]
    public void The_checker_notices_a_missing_flag()
    {
        var checker = IsolatePod();
        SubmitAndWait();

        _cluster.World.Discovery!.Rows.Remove(0);
        checker.Look(_cluster);

        Assert.Contains("isn't flagged", checker.FindViolation(_cluster), StringComparison.Ordinal);
    }

    [Fact]
    public void The_checker_expects_no_flag_for_the_stale_copy_of_a_deleted_job()
    {
        _cluster.Deployment = new Deployment(_cluster, spares: 0);
        var checker = DatabaseDiscovery.Start(_cluster);
        Start();
        var (id, _) = SubmitAndWait();
        Run(1);
        var stale = _cluster.Owners.Of(id).Last();
        _cluster.Inflict(new CrashFault(stale.Index, LosesPower: false));
        _cluster.Owners.Of(id).First().Ask(new DeleteCommand(Caller.Namespace, id), static _ => { });
        Run(5);
        Assert.Same(stale, Assert.Single(_cluster.Nodes, node => node.LastReplica!.Find(id) is not null));

        // A hung disk can delay the acknowledgment until after the deletion.
        _cluster.Notices.Count(0, new AcknowledgedWithoutCopies(id));

        Assert.Null(checker.FindViolation(_cluster));
    }

    [Fact]
    public void Repair_requests_that_time_out_behind_a_hung_disk_are_not_sent_when_it_recovers()
    {
        var checker = new BackpressureBoundedChecker();
        _cluster.Watchers.Add(checker);
        _cluster.World.Observers.Add(checker);

        // Without periodic repairs, each overdue push is repaired on its own, again and again.
        _cluster.World.Settings = static drawn => drawn with { RepairPeriod = TimeSpan.FromHours(1) };
        Start(shedsLoad: false);
        _cluster.Inflict(new HungDiskFault(0, TimeSpan.FromSeconds(6)));
        var jobs = Enumerable.Range(0, 60).Select(_ => Submit()).ToList();
        Run(9);

        Assert.Null(checker.FindViolation(_cluster));
        Assert.All(jobs, job => Assert.NotNull(Peer.Replica!.Find(job)));
    }

    private SoleCopiesAreFlaggedChecker IsolatePod(bool hasRegistered = true)
    {
        _cluster.Deployment = new Deployment(_cluster, spares: 0);
        var checker = DatabaseDiscovery.Start(_cluster);
        _cluster.Watchers.Add(checker);
        SetDatabase(isCutOff: !hasRegistered);
        Start();
        _cluster.Inflict(new CutFault([0], [1, 2]));
        _cluster.Inflict(new CutFault([1, 2], [0]));
        Run(20);
        return checker;
    }

    private void SetDatabase(bool isCutOff) => _cluster.Inflict(new DatabaseFault(0, isCutOff));

    private void Start(bool shedsLoad = true)
    {
        _cluster.World.ShedsLoad = shedsLoad;
        foreach (var node in _cluster.Nodes) node.Start();
        Run(8);
    }

    private WorkflowId Submit(ExpectedRun? document = null)
    {
        var definition = (document ?? Documents.Job("job")).Definition;
        var id = WorkflowId.FromRandom(_cluster.Draw($"job {_jobs++}").NextUInt64(), definition, []);
        Node.Ask(new SubmitCommand(id, Caller.Namespace, "", definition, default, AckLevel.K), _replies.Add);
        return id;
    }

    private (WorkflowId Id, Reply Reply) SubmitAndWait()
    {
        _replies.Clear();
        var id = Submit();
        _cluster.RunUntil(() => _replies.Count > 0, TimeSpan.FromSeconds(15));
        return (id, Assert.Single(_replies));
    }

    private void Run(double seconds) => _cluster.RunFor(TimeSpan.FromSeconds(seconds));
}
