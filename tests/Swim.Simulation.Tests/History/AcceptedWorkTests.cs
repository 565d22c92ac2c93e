using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Backlogs;
using Swim.Simulation.Scenarios;
using Xunit;

namespace Swim.Simulation.Tests.History;

/// <summary>What an accepted workflow starts is accepted work: it passes the limits on new work, but at the pace of its workers.</summary>
public sealed class AcceptedWorkTests
{
    private static readonly BacklogKind[] Kinds = [.. Enum.GetValues<BacklogKind>().Where(static kind => kind != BacklogKind.Flood)];

    private MemoryShares _shares = new(MemoryScenario.MemoryBytes);
    private long _mostBytes;

    public static TheoryData<string> KindNames { get; } = [.. Kinds.Select(static kind => $"{kind}")];

    [Theory, MemberData(nameof(KindNames))]
    [Trait("Speed", "Long")]
    public void A_node_that_is_filled_with_one_kind_of_work_recovers(string kind) => AssertRecovers(kind, nodes: 1, restartBytes: null);

    // Above two thirds, no workflow that hasn't started gets a turn, unless a sender waits for it.
    [Theory, MemberData(nameof(KindNames))]
    [Trait("Speed", "Long")]
    public void It_recovers_after_a_restart_with_less_memory(string kind) => AssertRecovers(kind, nodes: 1, MemoryScenario.LessMemoryBytes);

    // With five nodes, the node that admits a message doesn't always store its sender.
    [Fact]
    [Trait("Speed", "Long")]
    public void A_full_cluster_recovers_after_a_restart() =>
        AssertRecovers(nameof(BacklogKind.FanOuts), nodes: 5, MemoryScenario.MemoryBytes);

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public void A_method_that_enqueues_more_than_fits_waits_for_its_jobs_without_throttling_the_node()
    {
        var cluster = Start();
        var flood = Fill(cluster, BacklogKind.Flood);

        // One run may take only a quarter of the memory, so reminders take most of the rest.
        for (var left = 190; left > 0; left--)
            Assert.IsType<Submitted>(cluster.Ask(flood.NewSubmission(BacklogDocuments.Reminder, flood.Input)));
        flood.StartWorker(new BacklogHandlers(flood) { RunsJobs = false });
        Watch(cluster, static () => false, seconds: 120);

        Assert.Equal(0, flood.Finished);
        Assert.InRange(_mostBytes, _shares.RefusesAt, _shares.RefusesAt + _shares.GrowthStep + _shares.ArchiveBatchMin);
        AssertDrains(cluster, flood, new BacklogHandlers(flood) { RunsMethods = false });
        Assert.Equal((BacklogHandlers.FloodStages * BacklogHandlers.FloodWidth) + 1, flood.Finished);
        Assert.InRange(_mostBytes, _shares.RefusesAt, _shares.ThresholdOf(MemoryPressure.Severe));
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public void Methods_that_fill_a_node_finish_although_their_jobs_have_no_worker()
    {
        var cluster = Start();
        var backlog = Fill(cluster, BacklogKind.Enqueues);

        backlog.StartWorker(new BacklogHandlers(backlog) { RunsJobs = false });

        // Each method has one step.
        Assert.True(Watch(cluster, () => backlog.Finished == 2 * backlog.Accepted, seconds: 120), $"{backlog.Finished} have finished");
    }

    [Theory]
    [InlineData(nameof(BacklogKind.FollowUps))]
    [InlineData(nameof(BacklogKind.FanOuts))]
    [Trait("Speed", "Slow")]
    public void A_backlog_at_the_limit_of_queued_tasks_drains(string kind)
    {
        var cluster = Start(MemoryShares.Unbounded, backlogMax: 16);
        var backlog = Fill(cluster, Enum.Parse<BacklogKind>(kind));

        AssertDrains(cluster, backlog, new BacklogHandlers(backlog));
    }

    [Theory]
    [InlineData(nameof(BacklogKind.FollowUps))]
    [InlineData(nameof(BacklogKind.Relays))]
    [InlineData(nameof(BacklogKind.FanOuts))]
    [Trait("Speed", "Slow")]
    public void A_namespace_at_its_limit_of_workflows_drains(string kind)
    {
        var cluster = Start(MemoryShares.Unbounded);
        Assert.Null(cluster.Ask(new NamespacesCommand(new NamespaceLimits("default", Workflows: 10))) as Refused);
        var backlog = Fill(cluster, Enum.Parse<BacklogKind>(kind));

        AssertDrains(cluster, backlog, new BacklogHandlers(backlog));
    }

    [Fact]
    public void A_method_exceeds_the_limit_of_its_namespace_only_slightly()
    {
        var cluster = Start(MemoryShares.Unbounded);
        Assert.Null(cluster.Ask(new NamespacesCommand(new NamespaceLimits("default", Workflows: 10))) as Refused);
        var flood = Fill(cluster, BacklogKind.Flood);

        flood.StartWorker(new BacklogHandlers(flood) { RunsJobs = false });
        cluster.Run(20);

        Assert.InRange(cluster[0].WorkflowCount, 11, 16);
    }

    [Fact]
    public void A_job_that_has_not_started_is_no_sender()
    {
        var cluster = Start(MemoryShares.Unbounded);
        Assert.Null(cluster.Ask(new NamespacesCommand(new NamespaceLimits("default", Workflows: 1))) as Refused);
        var delayed = Assert.IsType<Submitted>(cluster.Ask(SealingCluster.Submission("delayed", Jobs.JobCluster.Delayed)));
        cluster.Run(2);

        Assert.IsType<Refused>(cluster.Ask(SealingCluster.Submission("next") with { EnqueuedBy = delayed.Id }));
    }

    [Fact]
    public void Work_that_multiplies_stops_at_twice_the_limit_of_its_namespace()
    {
        var cluster = Start(MemoryShares.Unbounded);
        Assert.Null(cluster.Ask(new NamespacesCommand(new NamespaceLimits("default", Workflows: 5))) as Refused);

        var replies = Enumerable.Range(0, 20).Select(job =>
            cluster.Ask(new AdmitCommand("default", SealingCluster.Submission($"{job}").Id, 1) { MayExceedCapacity = true }));

        Assert.Equal(10, replies.TakeWhile(static reply => reply is not Refused).Count());
    }

    [Fact]
    public void Methods_finish_while_the_disk_is_nearly_full()
    {
        var cluster = Start(MemoryShares.Unbounded, backlogMax: 16);
        var backlog = Fill(cluster, BacklogKind.Enqueues);
        cluster[0].OnDiskShort(true);

        backlog.StartWorker(new BacklogHandlers(backlog));

        // Each method has one step and one job.
        Assert.True(cluster.RunUntil(() => backlog.Finished == 3 * backlog.Accepted));
        Assert.Equal("DISK_FULL", Assert.IsType<Refused>(cluster.Ask(SealingCluster.Submission("new"))).Code);
    }

    [Fact]
    public void Naming_a_workflow_that_is_not_open_passes_no_limit()
    {
        var cluster = Start(MemoryShares.Unbounded, backlogMax: 16);
        var finished = Assert.IsType<Submitted>(cluster.Ask(SealingCluster.Submission("finished"))).Id;
        Fill(cluster, BacklogKind.Jobs);
        var late = SealingCluster.Submission("late");

        foreach (var id in new[] { finished, late.Id })
            Assert.Equal("QUEUE_FULL", Assert.IsType<Refused>(cluster.Ask(late with { EnqueuedBy = id })).Code);
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(SealingCluster.Succeeds, false)]
    [InlineData(Jobs.JobCluster.Delayed, false)]
    [InlineData("""{"tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":30000,"value":1}}]}""", true)]
    public void A_full_node_asks_the_owners_of_a_sender_that_it_does_not_store(string? senderDocument, bool isRunning)
    {
        var cluster = new SealingCluster(4);
        var map = cluster[0].Placement!.Map;
        var senderKey = SealingCluster.KeysOf(bucket => !map.IsHomeOwner(bucket, cluster.Nodes[0].Id)).First();
        var sender = SealingCluster.Submission(senderKey, senderDocument ?? SealingCluster.Succeeds);
        Assert.True(cluster.RunUntil(() => cluster[0].ClusterLevel >= ClusterVersion.V7, 120));
        if (senderDocument is not null) Assert.IsType<Submitted>(cluster.Ask(sender));
        cluster.Run(3);
        for (var node = 0; node < 4; node++) cluster[node].OnDiskShort(true);
        cluster.Run(3);
        var job = SealingCluster.Submission(SealingCluster.KeysOf(cluster[0].Placement!.Plans).First());

        var reply = cluster.Ask(job with { EnqueuedBy = sender.Id });

        Assert.Equal(isRunning ? null : "DISK_FULL", (reply as Refused)?.Code);
        Assert.Equal(isRunning, cluster[0].Peek(job.Id) is not null);
    }

    private static Backlog Fill(SealingCluster cluster, BacklogKind kind)
    {
        var backlog = new Backlog(cluster.Simulator, kind);
        cluster.Simulator.World.Observers.Add(backlog);
        backlog.Fill();
        Assert.True(cluster.RunUntil(() => backlog.IsFilled));
        return backlog;
    }

    private static void AssertRecovers(string kind, int nodes, long? restartBytes)
    {
        var scenario = new Scenario(kind, "", (_, _) => MemoryScenario.Plan(Enum.Parse<BacklogKind>(kind), nodes, restartBytes, new()));
        var run = ScenarioRunner.Run(scenario, nodes, seed: 1);
        Assert.True(run.IsOk, string.Join('\n', run.Broken));
    }

    private SealingCluster Start(long memoryBytes = MemoryScenario.MemoryBytes, int? backlogMax = null)
    {
        _shares = new(memoryBytes);
        return new(adjust: world =>
        {
            world.Archiving = new SealingOptions();
            world.Settings = drawn => drawn with { MemoryBytes = memoryBytes, BacklogMax = backlogMax ?? drawn.BacklogMax };
            world.LogSizes = new();
        });
    }

    private void AssertDrains(SealingCluster cluster, Backlog backlog, BacklogHandlers handlers)
    {
        backlog.StartWorker(handlers);
        Watch(cluster, () => backlog.FindViolation(cluster.Simulator) is null, seconds: 180);
        Assert.Null(backlog.FindViolation(cluster.Simulator));
    }

    private bool Watch(SealingCluster cluster, Func<bool> holds, int seconds) => cluster.RunUntil(
        () =>
        {
            _mostBytes = Math.Max(_mostBytes, cluster[0].HeldBytes);
            return holds();
        },
        seconds);
}
