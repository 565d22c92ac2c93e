using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Time;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>The rules of history files.</summary>
public sealed class HistoryRuleTests
{
    private static IEnumerable<string> Keys() => Enumerable.Range(0, int.MaxValue).Select(static number => $"k{number}");

    private static IEnumerable<string> KeysIn(Func<int, bool> isFor) =>
        Keys().Where(key => isFor(Buckets.BucketOf(WorkflowId.PlaceOf("default", key))));

    [Fact]
    public void A_repeated_submission_finds_the_sealed_workflow()
    {
        var cluster = new SealingCluster();
        var id = cluster.SealOne();
        Assert.True(Assert.IsType<Submitted>(cluster.Ask(Submission("k"))).Existing);
        cluster.Run(2);
        Assert.True(cluster.Ask(Submission("k", Fails)) is Refused { Code: "KEY_TAKEN" } refusal && refusal.Holder == id);
    }

    [Fact]
    public void A_late_cell_stays()
    {
        var cluster = new SealingCluster();
        var late = cluster.LateCell(cluster.SealOne());
        cluster.Push(late);
        cluster.Run(3);
        Assert.True(cluster.Has(late));
        Assert.Equal(0, cluster[0].WorkflowCount);
    }

    [Fact]
    public void A_late_cell_hides_nothing_of_its_workflow()
    {
        var cluster = new SealingCluster();
        var id = cluster.SealOne();
        cluster.Push(cluster.LateCell(id));
        cluster.Run(1);
        Assert.True(cluster.Ask(Get(id)) is Shown { View.State: WorkflowState.Succeeded });
    }

    [Fact]
    public void A_read_that_a_deletion_overtakes_leaves_no_trace()
    {
        var cluster = new SealingCluster();
        var id = cluster.SealOne();
        cluster.Nodes[0].Ask(new DeleteCommand("default", id), static _ => { });
        Assert.True(cluster.Ask(Get(id)) is Refused { Code: "COLLECTED" });
        Assert.Equal(default, cluster[0].DigestOf(BucketOf(id)));
    }

    [Fact]
    [Trait("Counter", "swim_history_reads_total")]
    public void A_new_cell_of_an_archived_workflow_causes_one_read()
    {
        var cluster = new SealingCluster();
        cluster.Push(cluster.LateCell(cluster.SealOne()));
        cluster.Run(1);
        Assert.Equal(1, cluster[0].History.PacksRead);
    }

    [Fact]
    public void Cells_that_were_seen_cause_no_read()
    {
        var cluster = new SealingCluster();
        var id = cluster.SealOne();
        cluster.Give(DeltaFrame.Repair(BucketOf(id), [.. cluster[0].Find(id)!.All], null));
        cluster.Run(1);
        Assert.Equal(0, cluster[0].History.PacksRead);
    }

    [Fact]
    public void A_frame_without_room_to_wait_is_not_seen()
    {
        var cluster = new SealingCluster(adjust: static world => world.Archiving = AtOnce with { WaitingMax = 1 });
        var late = cluster.Seal(["a", "b"]).Select(id => cluster.LateCell(id)).ToList();
        late.ForEach(cluster.Push);
        cluster.Run(1);
        Assert.True(cluster.Has(late[0]));
        Assert.False(cluster.Has(late[1]));
        Assert.False(cluster.OwnBucket(late[1].Key.Workflow).Context.Contains(late[1].Dot));
    }

    [Fact]
    public void A_late_outcome_is_not_dropped_behind_other_reads()
    {
        var cluster = new SealingCluster(adjust: static world => world.Archiving = AtOnce with { WaitingMax = 1 });
        var ids = cluster.Seal(["a", "b"]);
        var outcome = new AttemptOutcome(AttemptOutcomeKind.Succeeded, "1"u8.ToArray(), TaskFailure.None, 0, 0);
        var late = new AttemptEnded(new AttemptId(ids[1], 0, 0, 1, 1), outcome) { IsFromWorker = true, IsLate = true };
        var cell = cluster.LateCell(ids[0]);

        cluster.Push(cell);
        cluster.Nodes[0].Process!.State.OnFrame(cell.Node, PeerCodec.Encode(late));
        cluster.Run(1);

        Assert.Equal(2, cluster[0].History.PacksRead);
    }

    // In several pages of one bucket.
    [Fact]
    public void A_new_owner_gets_the_history()
    {
        var cluster = new SealingCluster(3, joining: 1, static world => world.Archiving = AtOnce with { StepBytes = 700 });
        var ids = cluster.Seal(KeysIn(static bucket => bucket == 5).Take(12));
        cluster.Join();
        Assert.True(cluster.RunUntil(() => cluster[2].History.Workflows == ids.Length));
        Assert.Equal(cluster[0].DigestOf(5), cluster[2].DigestOf(5));
    }

    [Fact]
    public void A_loss_that_the_context_hides_is_repaired()
    {
        var cluster = new SealingCluster(2);
        var id = cluster.SealOne();
        var bucket = cluster.OwnBucket(id);
        bucket.DropUnreadableEntries(bucket.Archive!.All.ToHashSet(), new ArchiveTotals());
        Assert.True(cluster.RunUntil(() => cluster[0].Find(id) is not null, 10));
    }

    // Its own context cannot tell that the owner has everything: both former owners have lost theirs.
    [Fact]
    public void History_is_dropped_only_once_the_owner_has_seen_it()
    {
        var cluster = new SealingCluster(3, joining: 1, static world => world.Replicas = 2);
        foreach (var id in cluster.Seal(Keys().Take(30)))
        {
            cluster.OwnBucket(id, 0).ResetAfterDataLoss();
            cluster.OwnBucket(id, 1).ResetAfterDataLoss();
        }

        cluster.Join();
        foreach (var owner in cluster.Nodes.Skip(1)) owner.SlowLoop(TimeSpan.FromMinutes(1));
        cluster.Simulator.World.Observers.Add(new EmptyOwners(cluster.Simulator));
        cluster.Run(5);
        Assert.True(cluster[0].Handoff is { Left: > 0, Dropped: 0 });
    }

    [Fact]
    public void Sealed_cells_keep_their_writers_in_use()
    {
        var cluster = new SealingCluster();
        var id = cluster.SealOne();
        var isNamed = cluster.OwnBucket(id).ReferencedWriters().Contains(cluster[0].Writer);
        cluster.Ask(Get(id));
        cluster.OwnBucket(id).Unarchive(id.Place);
        Assert.True(isNamed);
        Assert.False(cluster.OwnBucket(id).Archive!.Totals.Writers.Any());
    }

    // A round takes 5 s here.
    [Fact]
    public void All_that_is_due_goes_in_one_round()
    {
        var cluster = new SealingCluster(adjust: static world => world.Retention = Keeping(320));
        var ids = cluster.Seal(Keys().Take(20));
        cluster.Run(310);
        var areKept = cluster[0].CollectedCount == 0;
        cluster.Run(18);
        Assert.True(areKept);
        Assert.Equal(ids.Length, cluster[0].CollectedCount);
    }

    [Fact]
    public void A_cell_that_comes_while_the_file_is_written_stays()
    {
        var cluster = new SealingCluster();
        var id = cluster.SealOne();
        var late = Enumerable.Range(1, 300).Select(number => cluster.LateCell(id, number)).ToList();
        foreach (var cell in late)
        {
            cluster.Push(cell);
            cluster.Run(0.002);
        }

        cluster.Run(2);
        Assert.True(late.TrueForAll(cell => cluster.Has(cell)));
    }

    [Fact]
    public void A_crash_after_a_thaw_loses_nothing()
    {
        var cluster = new SealingCluster();
        var id = cluster.SealOne();
        var checkpoints = cluster.Nodes[0].Checkpoints;
        foreach (var key in Keys().TakeWhile(_ => cluster.Nodes[0].Checkpoints == checkpoints)) cluster.Seal([key]);
        cluster.Push(cluster.LateCell(id));
        cluster.Run(0.15);
        cluster.Nodes[0].Disk.SyncDirectory();
        cluster.Restart();
        Assert.True(cluster.Ask(Get(id)) is Shown);
    }

    [Fact]
    public void A_lost_pack_is_no_longer_seen_and_comes_back()
    {
        var options = AtOnce with { ScrubPeriod = TimeSpan.FromSeconds(5), RewriteAfter = TimeSpan.FromMinutes(2) };
        var cluster = new SealingCluster(2, adjust: world => world.Archiving = options);
        var id = cluster.SealOne();
        var (write, damaged) = (cluster[0].Find(id)!.All.First().Dot, cluster.FilesOf());
        cluster.DamagePacks();
        cluster.Nodes[0].SlowLoop(TimeSpan.FromMilliseconds(200));
        Assert.True(cluster.RunUntil(() => cluster[0].History.PacksLost == 1));
        Assert.False(cluster.OwnBucket(id).Context.Contains(write));
        cluster.Nodes[0].SlowLoop(TimeSpan.Zero);
        Assert.True(cluster.RunUntil(() => cluster[0].History.Workflows == 1 && !cluster.FilesOf().Intersect(damaged).Any()));
    }

    [Fact]
    public void A_short_disk_refuses_new_work_and_goes_on_deleting()
    {
        var cluster = new SealingCluster(2);
        var ids = cluster.Seal(Keys().Take(8));
        cluster[1].OnDiskShort(true);
        cluster.Run(2);
        Assert.All(Keys().Skip(8).Take(8), key => Assert.Equal("DISK_FULL", Assert.IsType<Refused>(cluster.Ask(Submission(key))).Code));
        var files = cluster.FilesOf(1);
        foreach (var id in ids) Assert.IsType<Operated>(cluster.Ask(new DeleteCommand("default", id)));
        Assert.True(cluster.RunUntil(() => !cluster.FilesOf(1).Intersect(files).Any()));
        cluster[1].OnDiskShort(false);
        cluster.Run(6);
        Assert.True(cluster.Ask(Submission("later")) is Submitted);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void An_older_workflow_counts_as_copied_only_once_it_is_whole()
    {
        var (joining, job) = (new JoiningCluster(), JoiningCluster.Job(JoiningCluster.Sleeps));
        joining.Cluster.Ask(job);
        joining.Cluster.Run(2.5);
        joining.Join();
        Assert.True(joining.AwaitEnd(job.Id) is Shown { View.Durable: AckLevel.K });
        Assert.True(joining.Cluster[2].Find(job.Id)?.Submission is not null);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_workflow_runs_while_its_first_owner_still_copies()
    {
        var cluster = new SealingCluster(3, joining: 1, static world => world.Archiving = AtOnce with { BatchBytes = 20_000 });
        foreach (var key in Keys().Take(700)) cluster.Nodes[0].Ask(Submission(key), static _ => { });
        cluster.Run(10);
        cluster.Join();
        foreach (var owner in cluster.Nodes.Skip(1)) owner.SlowLoop(TimeSpan.FromMilliseconds(400));
        cluster.Run(4);
        var (map, joiner) = (cluster[0].Placement!.Map, cluster.Nodes[2].Id);
        var lacked = Enumerable.Range(0, Buckets.Count).Where(one => cluster[2].IsInInitialSync(one) && map.HomeOwners(one)[0] == joiner)
            .ToList();
        var bucket = lacked[lacked.Count / 2];
        var job = Submission(KeysIn(one => one == bucket).Skip(2).First());
        cluster.Nodes[0].Ask(job, static _ => { });
        cluster.RunUntil(() => cluster[0].Find(job.Id)?.Run?.Outcome == WorkflowState.Succeeded);
        Assert.True(cluster[2].IsInInitialSync(bucket));
    }

    // It answers each offer as an owner that has seen a later write, and has not copied anything yet.
    private sealed class EmptyOwners(Simulator cluster) : IObserver
    {
        public void OnSent(int from, int to, PeerMessage message)
        {
            if (message is not HandoffOffer offer) return;
            var seen = new DotContext();
            seen.Add(new Dot(77, 1));
            var answer = PeerCodec.Encode(new HandoffAnswer(offer.Request, offer.Bucket, true, 0, seen));
            cluster.Post(EventKind.Client, from, default, () => cluster.Nodes[from].Process!.State.OnFrame(cluster.Nodes[to].Id, answer));
        }
    }
}
