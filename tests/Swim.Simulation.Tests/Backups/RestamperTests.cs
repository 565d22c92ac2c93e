using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Nodes;
using Swim.Simulation.Tests.History;
using Xunit;
using static Swim.Simulation.Tests.Backups.BackupTrials;

namespace Swim.Simulation.Tests.Backups;

/// <summary>Nodes have run with their clocks a month ahead, and their directories are stamped anew.</summary>
public sealed class RestamperTests
{
    private const string Majority = """{"consistency":"majority","tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""";
    private const string Loop = """{"tasks":[{"id":"a","foreach":[1,2],"tool":"builtin:echo","arguments":{"value":"$ITEM"}}]}""";
    private const string WaitsForGo = """{"tasks":[{"id":"w","wait_for":{"event":"go"}}]}""";

    private static readonly TimeSpan Month = TimeSpan.FromDays(30);

    [Theory]
    [InlineData(1)]
    [InlineData(64 << 20)]
    public void History_keeps_its_results_and_its_entries_and_no_longer_lies_in_the_future(long batchBytes)
    {
        var cluster = new SealingCluster(adjust: static world => world.Retention = SealingCluster.Keeping(2 * Month.TotalSeconds));
        var before = cluster.SealOne();
        var createdMs = Show(cluster, before).CreatedUnixMs;
        Restart(cluster, Month, 0);
        var ids = cluster.Seal(["one", "two"], Loop);
        var story = StoryOf(cluster, ids[0]);

        var done = Restamp(cluster, batchBytes, 0)[0];

        Assert.InRange(done.AheadMs, Month.TotalMilliseconds - 10_000, Month.TotalMilliseconds);
        Assert.Equal(0, cluster[0].TimestampsAheadMs);
        Assert.Equal(createdMs, Show(cluster, before).CreatedUnixMs);
        Assert.All(ids, id => Assert.Equal("[1,2]"u8.ToArray(), Show(cluster, id).Tasks[0].Output.ToArray()));
        Assert.All(ids, id => Assert.InRange(cluster.Simulator.TrueMs - Show(cluster, id).FinishedUnixMs, 0, 10_000));
        Assert.Equal(story.Order(), StoryOf(cluster, ids[0]).Order());
        Assert.Equal(story.Where(IsNoStart), StoryOf(cluster, ids[0]).Where(IsNoStart));
        Assert.Equal(new Restamped(0, 0), Restamp(cluster, batchBytes, 0)[0]);
        var majority = cluster.Submit("majority", Majority);
        cluster.Run(1);
        Assert.Equal(WorkflowState.Succeeded, Show(cluster, majority).State);
    }

    [Fact]
    public void A_delay_begins_anew_and_a_wait_for_a_date_keeps_it()
    {
        var cluster = new SealingCluster();
        Restart(cluster, Month, 0);
        var delay = cluster.Submit("delay", """{"tasks":[{"id":"w","wait_for":{"delay":"10s"}}]}""");
        var date = DateTimeOffset.FromUnixTimeMilliseconds(cluster.Simulator.TrueMs) + Month + TimeSpan.FromSeconds(10);
        var dated = cluster.Submit("dated", $$$"""{"tasks":[{"id":"w","wait_for":{"time":"{{{date:O}}}"}}]}""");
        cluster.Run(1);

        Restamp(cluster, 1, 0);

        cluster.Run(6);
        Assert.Equal(WorkflowState.Running, Show(cluster, delay).State);
        cluster.Run(2);
        Assert.Equal(WorkflowState.Succeeded, Show(cluster, delay).State);
        cluster.Run(10);
        Assert.Equal(WorkflowState.Running, Show(cluster, dated).State);
    }

    [Fact]
    public void An_event_that_was_early_still_counts_and_one_that_was_late_does_not()
    {
        const string Second = """
            {"tasks":[{"id":"d","wait_for":{"delay":"5s"}},{"id":"w","depends_on":["d"],"wait_for":{"event":"go","timeout":"5s"}}]}
            """;
        const string Short = """{"tasks":[{"id":"w","wait_for":{"event":"go","timeout":"1s"}},{"id":"d","wait_for":{"delay":"1h"}}]}""";
        var cluster = new SealingCluster();
        Restart(cluster, Month, 0);
        var (early, late) = (cluster.Submit("early", Second), cluster.Submit("late", Short));
        cluster.Run(2);
        Assert.IsType<Submitted>(cluster.Ask(Go(early)));
        Assert.IsType<Submitted>(cluster.Ask(Go(late)));

        Restamp(cluster, 1, 0);

        cluster.Run(3);
        Assert.Equal(WorkflowState.Succeeded, Show(cluster, early).State);
        Assert.Equal("TIMEOUT", Show(cluster, late).Tasks.Single(static task => task.Id == "w").Failure?.Code);
    }

    [Fact]
    public void Copies_of_signals_keep_the_order_of_their_originals()
    {
        var cluster = new SealingCluster();
        var past = HlcTimestamp.From(cluster.Simulator.TrueMs, 0);
        Restart(cluster, Month, 0);
        var id = cluster.Submit("copies", WaitsForGo);
        var futureMs = cluster[0].Find(id)!.Created.PhysicalMs;
        HlcTimestamp[] originals = [past, HlcTimestamp.From(futureMs + 1, 0), HlcTimestamp.From(futureMs + 2, 0)];

        // The copies were written in reverse order.
        foreach (var (index, original) in originals.Index())
        {
            var signal = new EventValue("other", $"{index}", "{}"u8.ToArray(), "");
            var key = new CellKey(id, CellKind.Event, signal.KeyAt(original));
            var stranger = cluster.LateCell(id, index + 1);
            cluster.Push(new Cell(key, HlcTimestamp.From(futureMs + 9 - index, 0), stranger.Node, stranger.Dot, signal.Encode()));
        }

        cluster.Run(1);

        Restamp(cluster, 1, 0);

        var timestamps = cluster[0].Find(id)!.OfKind(CellKind.Event).OrderBy(static cell => cell.Dot.Seq)
            .Select(static cell => cell.Key.Subkey.C).ToList();
        Assert.Equal(past.Value, timestamps[0]);
        Assert.InRange(timestamps[1], past.Value + 1, timestamps[2] - 1);
        Assert.True(new HlcTimestamp(timestamps[2]).PhysicalMs < cluster.Simulator.TrueMs);
    }

    [Fact]
    public void A_low_water_mark_in_the_future_is_told_and_refuses_no_later_work()
    {
        var cluster = new SealingCluster(adjust: static world => world.Retention = SealingCluster.Keeping(5));
        var old = cluster.SealOne();
        Assert.True(cluster.RunUntil(() => cluster.Ask(SealingCluster.Get(old)) is Refused));
        Restart(cluster, Month, 0);
        cluster.Run(10);
        Restart(cluster, TimeSpan.Zero, 0);
        Assert.InRange(cluster[0].TimestampsAheadMs, Month.TotalMilliseconds - 30_000, Month.TotalMilliseconds);

        Restamp(cluster, 1, 0);

        Assert.Equal(0, cluster[0].TimestampsAheadMs);
        Assert.True(cluster.OwnBucket(old).Tombstones.LowWaterMark.PhysicalMs < cluster.Simulator.TrueMs);
    }

    [Fact]
    public void The_work_of_one_member_that_the_others_refused_reaches_them()
    {
        var cluster = new SealingCluster(3);
        cluster.Nodes[1].Crash(losesPower: false);
        cluster.Nodes[2].Crash(losesPower: false);
        Restart(cluster, Month, 0);
        cluster.Run(30);
        var id = cluster.Submit("alone", Waits);
        Restart(cluster, TimeSpan.Zero, 0, 1, 2);
        Assert.True(cluster.RunUntil(() => cluster[0].AreTimestampsRejected));

        Restamp(cluster, 1, 0);

        Assert.True(cluster.RunUntil(() => cluster[0].IsReady && cluster[1].Find(id) is not null && cluster[2].Find(id) is not null));
        Assert.IsType<Submitted>(cluster.Ask(Go(id), 1));
        Assert.True(cluster.RunUntil(() => Show(cluster, id).State == WorkflowState.Succeeded));
    }

    [Fact]
    public void Members_that_all_wrote_ahead_and_are_stamped_anew_one_after_the_other_agree_again()
    {
        var cluster = new SealingCluster(3);
        Restart(cluster, Month, 0, 1, 2);
        cluster.Run(5);
        var (ended, open) = (cluster.SealOne(Loop), cluster.Submit("open", Waits));
        cluster.Run(1);
        Restart(cluster, TimeSpan.Zero, 0, 1, 2);
        Assert.True(cluster.RunUntil(() => cluster.Nodes.All(static node => node.Replica!.AreTimestampsRejected)));

        Restamp(cluster, 1, 0, 1, 2);

        Assert.True(cluster.RunUntil(() => cluster.Nodes.All(static node => node.Replica!.IsReady)));
        Assert.IsType<Submitted>(cluster.Ask(Go(open)));
        cluster.Run(20);
        Assert.Equal(WorkflowState.Succeeded, Show(cluster, open).State);
        Assert.Equal("[1,2]"u8.ToArray(), Show(cluster, ended).Tasks[0].Output.ToArray());
        foreach (var node in cluster.Nodes) node.Crash(losesPower: false);
        Assert.All(cluster.Nodes, node => Assert.Equal(StoredBuckets.Of(cluster.Nodes[0].Disk).Buckets, StoredBuckets.Of(node.Disk).Buckets));
    }

    [Theory]
    [InlineData(true, true, false)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    [InlineData(false, false, false)]
    [InlineData(true, true, true)]
    [InlineData(true, false, true)]
    [Trait("Speed", "Long")]
    public void A_tombstone_that_only_one_owner_had_dropped_spares_the_next_use_of_its_key(bool isReusedBefore, bool seals, bool failsOver)
    {
        const string Parent = """
            {"tasks":[{"id":"w","wait_for":{"event":"go"}},
                      {"id":"a","depends_on":["w"],"foreach":[1,2],"tool":"builtin:echo","arguments":{"value":"$ITEM"}}]}
            """;
        var cluster = new SealingCluster(2, adjust: world =>
        {
            world.Retention = SealingCluster.Keeping(41) with { Grace = TimeSpan.FromSeconds(20) };
            if (!seals) world.Archiving = null;
        });
        Restart(cluster, Month, 0, 1);
        cluster.Run(5.5);
        Restart(cluster, Month, 1);
        var key = RunUntilOnlyPlannerHasFreedAKey(cluster, Parent);
        var submission = SealingCluster.Submission(key, Parent);
        var planner = cluster.Simulator.Owners.Of(submission.Id).First().Index;
        cluster.Nodes[1 - planner].Crash(losesPower: false);
        cluster.Run(0.05);
        if (isReusedBefore) Assert.False(Assert.IsType<Submitted>(cluster.Ask(submission, planner)).Existing);

        Restamp(cluster, seals ? 1 : 64 << 20, planner, 1 - planner);

        if (!isReusedBefore) Assert.False(Assert.IsType<Submitted>(cluster.Ask(submission, planner)).Existing);
        cluster.Run(3);
        Assert.All(cluster.Nodes, node => Assert.NotNull(node.Replica!.Find(submission.Id)));
        if (failsOver) cluster.Nodes[planner].Crash(losesPower: false);
        cluster.Run(5);
        Assert.IsType<Submitted>(cluster.Ask(Go(submission.Id), 1 - planner));
        cluster.Run(5);
        var view = Assert.IsType<Shown>(cluster.Ask(SealingCluster.Get(submission.Id), 1 - planner)).View;
        Assert.Equal(WorkflowState.Succeeded, view.State);
        Assert.Equal("[1,2]"u8.ToArray(), view.Tasks.Single(static task => task.Id == "a").Output.ToArray());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_tombstone_on_an_owner_that_was_down_for_long_spares_the_next_use_of_its_key(int stays)
    {
        var cluster = new SealingCluster(2, adjust: static world =>
            world.Retention = SealingCluster.Keeping(200) with { Grace = TimeSpan.FromSeconds(40) });
        Restart(cluster, Month, 0, 1);
        var submission = SealingCluster.Submission("k", WaitsForGo);
        Assert.IsType<Submitted>(cluster.Ask(submission));
        Assert.IsType<Submitted>(cluster.Ask(Go(submission.Id)));
        cluster.Run(2);
        Assert.IsType<Operated>(cluster.Ask(new DeleteCommand("default", submission.Id)));
        cluster.Run(2);

        // A node that starts alone takes a new writer ID, so the ID of the tombstone's writer can be retired.
        var writer = cluster[0].Held.Select(bucket => bucket.Tombstones.Find(submission.Id)).OfType<Cell>().Single().Dot.Writer;
        var deleter = cluster.Nodes.Single(node => node.Replica!.Writer == writer).Index;
        cluster.Nodes[1 - deleter].Crash(losesPower: false);
        Restart(cluster, Month, deleter);
        cluster.Run(7);
        Restart(cluster, Month, 1 - deleter);
        Assert.NotEqual(writer, cluster[deleter].Writer);
        cluster.Run(12);
        Assert.True(HasTombstone(cluster.Nodes[1 - stays], submission.Id));
        cluster.Nodes[1 - stays].Crash(losesPower: false);
        cluster.Run(60);
        Assert.False(Assert.IsType<Submitted>(cluster.Ask(submission, stays)).Existing);

        Restamp(cluster, 64 << 20, 0, 1);

        Assert.IsType<Submitted>(cluster.Ask(Go(submission.Id)));
        cluster.Run(5);
        Assert.Equal(WorkflowState.Succeeded, Show(cluster, submission.Id).State);
        Assert.All(cluster.Nodes, node => Assert.False(HasTombstone(node, submission.Id)));
    }

    [Fact]
    public void A_duplicate_submission_that_is_much_older_than_a_known_tombstone_is_still_deleted()
    {
        var cluster = new SealingCluster(adjust: static world => world.Retention = SealingCluster.Keeping(200));
        var id = cluster.Submit("k", WaitsForGo);
        var firstSubmitted = HlcTimestamp.From(cluster[0].Find(id)!.Created.PhysicalMs - 1, 0);
        cluster.Run(5);
        var (bucket, stranger) = (SealingCluster.BucketOf(id), cluster.LateCell(id));
        var value = CellPayloads.Encode(new TombstoneValue(firstSubmitted, WorkflowState.Succeeded));
        var tombstone = new Cell(new CellKey(id, CellKind.Tombstone, default), stranger.Timestamp, stranger.Node, stranger.Dot, value);

        // An owner that has already dropped the tombstone passes on only its dot.
        cluster.Give(new DeltaFrame(bucket, tombstone.Dot.Writer, tombstone.Dot.Seq, tombstone.Dot.Seq, [], null));
        cluster.Run(0.1);
        Assert.True(cluster.OwnBucket(id).Context.Contains(tombstone.Dot));
        cluster.Give(DeltaFrame.Repair(bucket, [tombstone], null));
        cluster.Run(0.1);

        Assert.Null(cluster[0].Find(id));
    }

    // Each owner drops tombstones in its own rounds, which count from its start.
    private static string RunUntilOnlyPlannerHasFreedAKey(SealingCluster cluster, string document)
    {
        var ids = Enumerable.Range(0, 8).Select(static number => $"k{number}")
            .ToDictionary(static key => key, key => cluster.Submit(key, document));
        foreach (var id in ids.Values) Assert.IsType<Submitted>(cluster.Ask(Go(id)));
        Assert.True(cluster.RunUntil(() => ids.Values.All(id => cluster.Nodes.All(node => HasTombstone(node, id))), 60));
        Assert.True(cluster.RunUntil(() => ids.Keys.Any(IsFreeOnlyOnPlanner), 60));
        return ids.Keys.First(IsFreeOnlyOnPlanner);

        bool IsFreeOnlyOnPlanner(string key) => cluster.Simulator.Owners.Of(ids[key]).ToList() is [var planner, var other]
            && !HasTombstone(planner, ids[key]) && HasTombstone(other, ids[key]);
    }

    private static bool HasTombstone(SimNode node, WorkflowId id) =>
        node.Replica!.Held.Any(bucket => bucket.Tombstones.Find(id) is not null);

    // An attempt's start is known by its token alone, which stays. So it is shown just before the attempt's end.
    private static bool IsNoStart(HistoryKind kind) => kind != HistoryKind.Started;

    private static WorkflowView Show(SealingCluster cluster, WorkflowId id) => Assert.IsType<Shown>(cluster.Ask(SealingCluster.Get(id))).View;

    private static List<HistoryKind> StoryOf(SealingCluster cluster, WorkflowId id) =>
        [.. Assert.IsType<HistoryShown>(cluster.Ask(new HistoryCommand("default", id, default, 100))).Entries.Select(static entry => entry.Kind)];

    private static void Restart(SealingCluster cluster, TimeSpan ahead, params int[] nodes)
    {
        foreach (var node in nodes.Select(index => cluster.Nodes[index]))
        {
            if (node.IsUp) node.Crash(losesPower: false);
            node.ClockAhead = ahead;
        }

        foreach (var index in nodes) cluster.Nodes[index].Start();
        cluster.Run(3);
    }

    // Each directory is stamped by another time.
    private static List<Restamped> Restamp(SealingCluster cluster, long batchBytes, params int[] nodes)
    {
        var done = new List<Restamped>();
        foreach (var index in nodes) cluster.Nodes[index].Crash(losesPower: false);
        foreach (var node in nodes.Select(index => cluster.Nodes[index]))
        {
            done.Add(new Restamper(node.Disk, node.Id, 1L << 30) { BatchBytes = batchBytes }.Run(cluster.Simulator.TrueMs));
            Assert.Empty(StoredBuckets.Verify(node.Disk).Faults);
            node.CopyArchivesFromDisk();
            cluster.Run(0.2);
        }

        Restart(cluster, TimeSpan.Zero, nodes);
        return done;
    }
}
