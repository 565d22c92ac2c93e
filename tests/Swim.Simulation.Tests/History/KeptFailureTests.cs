using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Tests.Backups;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>What happens to failures if no retention is set. The default period is shortened to ten seconds.</summary>
public sealed class KeptFailureTests
{
    // The failed task has used a result, so its cells refer to each other.
    private const string FailsLater = """
        {"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":"no"}},
          {"id":"b","depends_on":["a"],"tool":"builtin:fail","arguments":{"message":"$OUTPUT[a]"}}]}
        """;

    private const string RollbackFails = """
        {"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1},
            "compensate":{"tool":"builtin:fail","arguments":{"message":"no refund"},"retry":{"max_attempts":1}}},
          {"id":"b","depends_on":["a"],"tool":"builtin:fail","arguments":{"message":"no"}}]}
        """;

    private static readonly ForgettingOptions Defaults = new()
    {
        DefaultRetention = TimeSpan.FromSeconds(10),
        Grace = TimeSpan.FromSeconds(2),
        HintTtl = TimeSpan.FromSeconds(1),
    };

    private static ListCommand All => new("default", ListPlace.Start, 10, 0, "", "", BucketSet.All());

    [Theory, InlineData(false), InlineData(true)]
    public void A_failure_stays_until_it_is_deleted(bool isArchived)
    {
        var cluster = Start(isArchived: isArchived);
        var (success, failure) = (Submit(cluster, "success", Succeeds), Submit(cluster, "failure", Fails));

        cluster.Run(25);
        cluster.Restart();
        cluster.Run(25);

        Assert.Null(StateOf(cluster, success));
        Assert.Equal(WorkflowState.Failed, StateOf(cluster, failure));
        Assert.IsType<Operated>(cluster.Ask(new DeleteCommand("default", failure)));
        Assert.Null(StateOf(cluster, failure));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_race_that_has_stopped_a_running_effect_is_listed_until_that_is_waived(bool isArchived)
    {
        const string Race = """
            {"tasks":[{"id":"hotels","foreach":[500,60000],"complete":"first","rollback":"together","tasks":[
              {"id":"book","tool":"builtin:delay","arguments":{"ms":"$ITEM"},
               "compensate":{"tool":"builtin:echo","arguments":{"value":1}}}]}]}
            """;
        var cluster = Start(isArchived: isArchived);
        var race = Submit(cluster, "race", Race);
        var strays = All with { Search = new([], RollbackView.StrayCode) };
        Submit(cluster, "success", Succeeds);
        cluster.Run(5);
        Assert.Equal([race], Find(cluster, strays));

        cluster.Run(40);

        Assert.Equal((WorkflowState.Succeeded, isArchived), (StateOf(cluster, race), cluster[0].History.Workflows > 0));
        Assert.Equal([race], Find(cluster, strays));
        Assert.IsType<Operated>(cluster.Ask(new WaiveCommand("default", race, "")));
        cluster.Run(30);
        Assert.Null(StateOf(cluster, race));
    }

    [Theory, InlineData(1), InlineData(3)]
    public void A_failed_compensation_leaves_the_memory_and_is_reported_until_it_is_waived(int nodes)
    {
        var cluster = Start(nodes);
        var run = cluster.SealOne(RollbackFails);
        cluster.Restart();
        var reads = cluster[0].History.PacksRead;

        cluster.Run(20);

        Assert.Equal((0, reads), (cluster[0].WorkflowCount, cluster[0].History.PacksRead));
        AssertReported(1);
        Assert.Equal(WorkflowState.Failed, StateOf(cluster, run));
        Assert.IsType<Operated>(cluster.Ask(new WaiveCommand("default", run, "")));
        AssertReported(0);

        void AssertReported(int count)
        {
            Assert.True(cluster.RunUntil(() => Gauge() == count));
            cluster.Run(5);
            Assert.Equal(count, Gauge());
            var overview = Assert.IsType<Overview>(cluster.Ask(new OverviewCommand("default", BucketSet.All())));
            Assert.Equal(count, overview.Parts.Sum(static part => part.Concerned[int.Log2((int)Concerns.RollbackFailed)]));
            Assert.Equal(count, Find(cluster, All with { Focus = new(Concerns.RollbackFailed) }).Count);
            Assert.Equal(count, Find(cluster, All with { Search = new([], RollbackView.FailedCode) }).Count);
            if (count > 0) Assert.Equal([run], Find(cluster, All with { Search = new([], "no refund") }));
        }

        int? Gauge() => cluster.Simulator.UpNodes.Sum(static node => node.Replica!.ReadAttention()?.CountOf(Concerns.RollbackFailed));
    }

    [Fact]
    public void Below_level_7_a_failed_compensation_stays_in_memory_where_the_previous_release_finds_it()
    {
        var cluster = new SealingCluster(joining: 1);
        cluster.Nodes[0].Upgrade(ClusterVersion.Minimum);
        cluster.Join();
        cluster.Run(6);
        Submit(cluster, "k", RollbackFails);

        cluster.Run(5);

        Assert.Equal(0, cluster[0].History.Workflows);
        var restored = cluster.Restore(cluster.BackUp(), batchBytes: 1);
        Assert.Equal(0, restored.Simulator.Nodes[0].Replica!.History.Workflows);
    }

    [Fact]
    public void A_reissued_cell_needs_no_replica_to_have_more_than_before()
    {
        var id = Submission("k").Id;
        var bucket = new Bucket(BucketOf(id));
        var (key, timestamp) = (new CellKey(id, CellKind.Kept, default), WriterId.TimeOf(100));
        bucket.Merge(new Cell(key, timestamp, new NodeId(1), new Dot(WriterId.Of(1, 50), 1), CellPayloads.Empty));
        var version = bucket.Version;

        Assert.True(bucket.Merge(new Cell(key, timestamp, new NodeId(1), new Dot(WriterId.Of(2, 500), 1), CellPayloads.Empty)));

        Assert.Equal([version, version], bucket.Find(id)!.LastWrites.ToArray().Select(static write => write.Version));
    }

    [Fact]
    public void Kept_failures_leave_the_memory_and_are_neither_read_nor_rewritten_again()
    {
        var cluster = Start(adjust: static world => world.Archiving = AtOnce with { RewriteAfter = TimeSpan.FromSeconds(20) });
        var failures = cluster.Seal(Enumerable.Range(0, 5).Select(static number => $"failure-{number}"), Fails);
        cluster.Run(25);
        var (files, reads) = (cluster.FilesOf(), cluster[0].History.PacksRead);

        cluster.Run(40);

        Assert.Equal((0, 5L, reads), (cluster[0].WorkflowCount, cluster[0].History.Workflows, cluster[0].History.PacksRead));
        Assert.Empty(cluster.FilesOf().Except(files));
        Assert.All(failures, failure => Assert.Equal(WorkflowState.Failed, StateOf(cluster, failure)));
    }

    [Theory, InlineData(1, Fails), InlineData(3, Fails), InlineData(3, Succeeds)]
    public void The_key_is_released_and_its_next_use_is_a_workflow_of_its_own(int nodes, string next)
    {
        var cluster = Start(nodes);
        var first = Submit(cluster, "k", Fails);
        cluster.Run(5);
        Assert.True(Assert.IsType<Submitted>(cluster.Ask(Submission("k", Fails))).Existing);
        cluster.Run(40);

        var second = Submit(cluster, "k", next);
        cluster.Run(2);

        Assert.NotEqual(first, second);
        Assert.Equal(WorkflowState.Failed, StateOf(cluster, first));
        Assert.Equal(next == Fails ? WorkflowState.Failed : WorkflowState.Succeeded, StateOf(cluster, second));

        // A repeated call finds the second use, with or without the first.
        Assert.True(cluster.Ask(Submission("k", next)) is Submitted { Existing: true } repeat && repeat.Id == second);
        Assert.IsType<Operated>(cluster.Ask(new DeleteCommand("default", first)));
        Assert.True(cluster.Ask(Submission("k", next)) is Submitted { Existing: true } later && later.Id == second);
    }

    [Fact]
    public void Deleting_a_kept_failure_does_not_reserve_its_key_again()
    {
        var cluster = Start();
        var first = Submit(cluster, "k", Fails);
        cluster.Run(25);
        Assert.IsType<Operated>(cluster.Ask(new DeleteCommand("default", first)));

        var second = Submit(cluster, "k", Fails);
        cluster.Run(1);

        Assert.Equal((null, WorkflowState.Failed), (StateOf(cluster, first), StateOf(cluster, second)));
    }

    [Fact]
    public void Only_a_single_retry_runs_a_failure_that_has_released_its_key()
    {
        var cluster = Start();
        var retry = new RetryCommand("default", Submit(cluster, "k", Fails)) { RequestId = "retry" };
        cluster.Run(25);

        Assert.Equal("OUTDATED", Assert.IsType<Refused>(cluster.Ask(retry with { IsBulk = true })).Code);
        Assert.IsType<Operated>(cluster.Ask(retry));
    }

    [Fact]
    public void A_retention_that_is_set_later_deletes_the_failures_that_were_kept()
    {
        var cluster = Start();
        var failure = Submit(cluster, "k", Fails);
        cluster.Run(30);
        cluster.Checkpoint();
        cluster.Run(30);
        Assert.Equal(WorkflowState.Failed, StateOf(cluster, failure));

        cluster.Simulator.World.Retention = Keeping(10);
        cluster.Restart();
        cluster.Run(10);

        Assert.Null(StateOf(cluster, failure));
    }

    [Fact]
    public void A_failure_with_its_own_retention_expires()
    {
        var cluster = Start();
        var failure = Submit(cluster, "k", $$"""{"retention":"10s",{{Fails[1..]}}""");

        cluster.Run(25);

        Assert.Null(StateOf(cluster, failure));
    }

    [Fact]
    public void An_unreadable_failure_is_not_given_up()
    {
        var cluster = Start();
        var failure = cluster.SealOne(Fails);
        cluster.DamagePacks();

        cluster.Run(40);

        Assert.Equal("HISTORY_UNREADABLE", Assert.IsType<Refused>(cluster.Ask(Get(failure))).Code);
    }

    [Theory, InlineData(1, 36, true), InlineData(1, 36, false), InlineData(3, 14, true)]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public void A_bucket_with_failures_outlasts_any_number_of_replaced_nodes(int size, int replacements, bool isArchived)
    {
        // With this limit, a bucket is full at 32 writer IDs.
        const int Limit = 4;
        var cluster = new SealingCluster(size + replacements, joining: size + replacements, world =>
        {
            (world.Retention, world.WritersLimit) = (Defaults, Limit);
            if (!isArchived) world.Archiving = null;
        });
        foreach (var node in cluster.Nodes.Take(size))
        {
            node.UseSeeds(node.Index == 0 ? [] : [0]);
            node.Start();
        }

        cluster.Run(6);
        var failures = new List<WorkflowId>();
        foreach (var (oldest, key) in BackupTrials.KeysIn(7, replacements).Index())
        {
            failures.Add(cluster.Submit(key, FailsLater, oldest));
            cluster.Nodes[oldest + size].UseSeeds([oldest]);
            cluster.Nodes[oldest + size].Start();
            cluster.Run(3);
            cluster.Nodes[oldest].BeginLeaving();
            Assert.True(cluster.RunUntil(() => cluster.Nodes[oldest].HasLeft));
            cluster.Run(4);
        }

        cluster.Run(20);
        cluster.Restart(replacements);
        cluster.Run(10);

        var buckets = cluster.Simulator.UpNodes.Select(node => cluster.OwnBucket(failures[0], node.Index)).ToList();
        Assert.Single(buckets.DistinctBy(static bucket => bucket.Digest));
        Assert.All(buckets, bucket => Assert.InRange(bucket.Context.WriterCount, 1, replacements / 2));
        Assert.All(buckets, bucket => Assert.Equal(isArchived, !bucket.UnarchivedCells.Any()));
        Assert.IsType<Operated>(cluster.Ask(new RetryCommand("default", failures[0]) { RequestId = "retry" }, replacements));
        cluster.Run(10);
        var views = failures.ConvertAll(failure => Assert.IsType<Shown>(cluster.Ask(Get(failure), replacements)).View);
        Assert.All(views, static view => Assert.Equal((WorkflowState.Partial, TaskState.Succeeded), (view.State, view.Tasks[0].State)));
    }

    [Fact]
    public void Schedules_and_waiting_jobs_give_up_the_writer_ids_of_replaced_nodes()
    {
        // With this limit, a bucket is crowded at 8 writer IDs.
        const int Replacements = 11, Limit = 2;
        var cluster = new SealingCluster(1 + Replacements, joining: 1 + Replacements,
            static world => (world.Retention, world.WritersLimit) = (Defaults, Limit));
        cluster.Nodes[0].UseSeeds([]);
        cluster.Nodes[0].Start();
        cluster.Run(6);
        var schedule = new ScheduleCommand("default", "often", ScheduleAction.Create)
        {
            Timing = new("@every 5s"),
            Definition = Submission("").Definition,
        };
        Assert.IsType<ScheduleShown>(cluster.Ask(schedule));
        var jobs = new List<WorkflowId>();
        foreach (var (oldest, key) in BackupTrials.KeysIn(schedule.Bucket, Replacements).Index())
        {
            var job = Submission(key, """{"tasks":[{"id":"w","wait_for":{"delay":"150s"}}]}""");
            jobs.Add(Assert.IsType<Submitted>(cluster.Ask(job, oldest)).Id);
            cluster.Nodes[oldest + 1].UseSeeds([oldest]);
            cluster.Nodes[oldest + 1].Start();
            cluster.Run(3);
            cluster.Nodes[oldest].BeginLeaving();
            Assert.True(cluster.RunUntil(() => cluster.Nodes[oldest].HasLeft));
            cluster.Run(4);
        }

        var bucket = cluster.OwnBucket(jobs[0], Replacements);
        Assert.True(cluster.RunUntil(() => bucket.Context.WriterCount < 8));
        Assert.Contains(bucket.UnarchivedCells, static cell => cell is { Key.Kind: CellKind.Schedule, IsReissued: true });
        Assert.Contains(bucket.Find(jobs[0])!.All, static cell => cell.IsReissued);
        Assert.True(cluster.RunUntil(() => bucket.Find(jobs[0])?.IsOpen != true, seconds: 150));
        Assert.Equal(WorkflowState.Succeeded, Assert.IsType<Shown>(cluster.Ask(Get(jobs[0]), Replacements)).View.State);
        var shown = Assert.IsType<ScheduleShown>(cluster.Ask(new ScheduleCommand("default", "often", ScheduleAction.Get), Replacements));
        Assert.InRange(cluster.Simulator.TrueMs - shown.View!.Progress.TickMs, 0, 10_000);
    }

    [Fact]
    public void A_restored_cluster_keeps_the_failures_of_its_backup_and_their_released_keys()
    {
        var cluster = Start();
        var kept = Submit(cluster, "kept", Fails);
        cluster.Run(25);
        var (recent, success) = (Submit(cluster, "recent", Fails), Submit(cluster, "success", Succeeds));
        cluster.Run(1);

        var restored = cluster.Restore(cluster.BackUp());
        restored.Resume();
        restored.Run(40);

        Assert.IsType<Refused>(restored.Ask(Get(success)));
        Assert.All([kept, recent], failure => Assert.Equal(WorkflowState.Failed, restored.Show(failure).State));
        Assert.True(restored.Ask(Submission("kept", Fails)) is Submitted { Existing: false } next && next.Id != kept);
    }

    [Fact]
    public void Below_level_7_a_failure_expires_unless_the_level_rises_in_time()
    {
        var cluster = new SealingCluster(joining: 1, adjust: static world => world.Retention = Defaults);
        cluster.Nodes[0].Upgrade(ClusterVersion.Minimum);
        cluster.Join();
        cluster.Run(6);
        var early = Submit(cluster, "early", Fails);
        cluster.Run(25);
        var late = Submit(cluster, "late", Fails);
        cluster.Run(1);

        cluster.Nodes[0].Upgrade(ClusterVersion.V7);
        cluster.Restart();
        Assert.IsType<LevelAccepted>(cluster.Ask(new RaiseLevelCommand(ClusterVersion.V7)));
        cluster.Run(25);

        Assert.Equal((null, WorkflowState.Failed), (StateOf(cluster, early), StateOf(cluster, late)));
    }

    private static SealingCluster Start(int nodes = 1, bool isArchived = true, Action<SimWorld>? adjust = null) =>
        new(nodes, adjust: world =>
        {
            world.Retention = Defaults;
            if (!isArchived) world.Archiving = null;
            adjust?.Invoke(world);
        });

    private static WorkflowId Submit(SealingCluster cluster, string key, string json)
    {
        var submitted = Assert.IsType<Submitted>(cluster.Ask(Submission(key, json)));
        Assert.False(submitted.Existing);
        return submitted.Id;
    }

    private static List<WorkflowId> Find(SealingCluster cluster, ListCommand list) =>
        [.. Assert.IsType<Listed>(cluster.Ask(list)).Workflows.Select(static row => row.Place.Id)];

    private static WorkflowState? StateOf(SealingCluster cluster, WorkflowId id) => (cluster.Ask(Get(id)) as Shown)?.View.State;
}
