using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Scenarios;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>Sealed workflows behave as those in memory do.</summary>
public sealed class HistoryTests
{
    [Theory, InlineData("flips", 3), InlineData("flow", 1), InlineData("sagas", 2)]
    [Trait("Speed", "Long")]
    public void Every_read_gives_the_same_answer_after_sealing(string scenario, int nodes)
    {
        Simulator cluster = null!;
        Assert.True(ScenarioRunner.Run(Scenario.Find(scenario)!, nodes, 3, prepared => cluster = prepared).IsOk);
        // Until no end is recent for an overview, whose slots move with the time.
        foreach (var node in cluster.Nodes) node.ClockAhead += TimeSpan.FromHours(1);
        RestartAll(cluster);
        var reads = ReadsOf(cluster.Nodes[0].Replica!).ToList();
        var before = reads.ConvertAll(read => AnswerTo(cluster, read));

        cluster.World.Archiving = AtOnce with { BatchBytes = 60_000, BeginBytes = 60_000 };
        RestartAll(cluster);

        Assert.All(cluster.Nodes, static node => Assert.InRange(node.Replica!.History.Files, 2, 1_000));
        Assert.All(reads.Index(), read => Assert.True(before[read.Index] == AnswerTo(cluster, read.Item), $"{read.Item}"));
    }

    [Fact]
    public void A_sealed_workflow_is_retried_by_hand_and_sealed_again()
    {
        var cluster = new SealingCluster(3);
        var id = cluster.SealOne(Fails);

        Assert.IsType<Operated>(cluster.Ask(new RetryCommand("default", id)));
        cluster.Run(15);

        Assert.All(cluster.Nodes, node => Assert.Equal(
            (1, WorkflowState.Failed, 1L),
            (node.Replica!.Find(id)!.StatusOf(0)!.Generation, node.Replica.Find(id)!.Run!.Outcome, node.Replica.History.Workflows)));
    }

    [Fact]
    public void A_shorter_retention_holds_for_what_is_sealed_and_leaves_no_file()
    {
        var cluster = new SealingCluster(3);
        cluster.Seal(["a", "b", "c"]);

        cluster.Simulator.World.Retention = Keeping(10);
        cluster.Simulator.World.Archiving = AtOnce with { RewriteAfter = TimeSpan.FromMinutes(2) };
        RestartAll(cluster.Simulator);

        Assert.True(cluster.RunUntil(() => cluster.Nodes.All(node => cluster.FilesOf(node.Index).Count == 0), 60));
        // The cluster's origin, its level and the mark of a new cluster remain.
        Assert.All(cluster.Nodes, static node =>
            Assert.Equal((1, 3, 0), (node.Replica!.OriginCellCount, node.Replica.CellCount, node.Replica.TombstoneCount)));
    }

    // Only two streams of pages run at a time. The two members that hold one bucket take them for over a minute here.
    [Fact]
    [Trait("Speed", "Long")]
    public void A_new_owner_goes_on_waiting_for_members_that_it_keeps_waiting()
    {
        var (cluster, later) = (Make(), Make());
        later.Join();
        later.Run(5);
        var moved = Enumerable.Range(0, Buckets.Count).Where(one => later[4].Placement!.Map.IsHomeOwner(one, later.Nodes[4].Id)).ToList();
        var before = cluster[0].Placement!;
        int[] both = [moved[0], moved.First(one => !before.ActingOwners(one).Intersect(before.ActingOwners(moved[0])).Any())];
        cluster.Seal(both.SelectMany(static bucket => KeysIn(bucket).Take(180)));

        cluster.Join();
        cluster.Nodes[4].SlowLoop(TimeSpan.FromMilliseconds(400));
        cluster.Run(65);

        Assert.True(cluster.RunUntil(() => !both.Any(cluster[4].IsInInitialSync), 200));
        Assert.Equal(360, cluster[4].History.Workflows + cluster[4].WorkflowCount);

        static SealingCluster Make() =>
            new(5, joining: 1, static world => (world.Replicas, world.Archiving) = (1, AtOnce with { StepBytes = 200 }));

        static IEnumerable<string> KeysIn(int bucket) => Enumerable.Range(0, int.MaxValue).Select(static number => $"k{number}")
            .Where(key => Buckets.BucketOf(WorkflowId.PlaceOf("default", key)) == bucket);
    }

    // Packing needs memory for each of them, however small.
    [Fact]
    [Trait("Speed", "Long")]
    public void A_file_takes_no_more_tombstones_than_jobs()
    {
        var cluster = new SealingCluster(adjust: static world => world.Archiving = AtOnce with { BatchBytes = 15_000 });
        var jobs = Enumerable.Range(0, 100).Select(static number => Submission($"k{number}")).ToList();
        jobs.ForEach(job => cluster.Ask(job));
        cluster.Run(5);

        foreach (var id in jobs.Select(static job => job.Id)) cluster.Nodes[0].Ask(new DeleteCommand("default", id), static _ => { });
        cluster.Run(5);

        var tables = new HistoryDisk(cluster.Nodes[0].Disk, 0).ReadTables().Select(static file => file.Table!).ToList();
        Assert.Equal(10, tables.Where(static table => table.Sections[(int)SectionKind.Tombstones].NewestByBlock.Count > 0).Max(one => one.EntryCount));
    }

    [Fact]
    public void A_workflow_that_was_deleted_by_hand_leaves_the_disk_and_the_others_of_its_file_stay()
    {
        var options = AtOnce with { BeginBytes = 5_000, BatchBytes = 20_000, RewriteAfter = TimeSpan.FromSeconds(30) };
        var cluster = new SealingCluster(adjust: world => world.Archiving = options with { Quiet = TimeSpan.FromSeconds(1) });
        var ids = cluster.Seal(["a", "b", "c", "d", "e"]);
        var file = Assert.Single(cluster.FilesOf());

        cluster.Ask(new DeleteCommand("default", ids[0]));
        cluster.Run(40);
        cluster.Restart();

        Assert.DoesNotContain(file, cluster.FilesOf());
        Assert.Equal("COLLECTED", Assert.IsType<Refused>(cluster.Ask(Get(ids[0]))).Code);
        Assert.All(ids[1..], id => Assert.IsType<Shown>(cluster.Ask(Get(id))));
    }

    [Fact]
    [Trait("Counter", "swim_history_damaged_files_total")]
    public void A_node_alone_says_that_a_damaged_workflow_is_unreadable_and_keeps_its_key_taken()
    {
        var cluster = new SealingCluster();
        var id = cluster.SealOne();

        cluster.DamagePacks();

        Assert.Equal("HISTORY_UNREADABLE", Assert.IsType<Refused>(cluster.Ask(Get(id))).Code);
        cluster.Run(10);
        Assert.Equal("HISTORY_UNREADABLE", Assert.IsType<Refused>(cluster.Ask(Submission("k"))).Code);
        Assert.IsType<Submitted>(cluster.Ask(Submission("other")));
        Assert.Equal(1, cluster[0].History.DamagedFiles);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_list_gives_what_can_be_read_and_says_that_a_lost_file_leaves_it_incomplete(bool restarts)
    {
        var cluster = new SealingCluster();
        var id = Checkpointed(cluster);
        var all = cluster[0].History.Workflows;
        cluster.Nodes[0].Disk.Delete(cluster.FilesOf()[0]);
        cluster.Nodes[0].Disk.SyncDirectory();
        if (restarts) cluster.Restart();

        var listed = Assert.IsType<Listed>(cluster.Ask(new ListCommand("default", ListPlace.Start, 100, 0, "", "", BucketSet.All())));

        Assert.Equal(all - 1, listed.Workflows.Count);
        Assert.True(listed.Missing.Contains(BucketOf(id)));
        Assert.True(Assert.IsType<Overview>(cluster.Ask(new OverviewCommand("default", BucketSet.All()))).Missing.IsEmpty);
    }

    [Fact]
    public void No_flipped_bit_of_a_file_goes_unnoticed_and_none_in_a_table_loses_anything()
    {
        var cluster = new SealingCluster();
        var id = Checkpointed(cluster);
        var (disk, name) = (cluster.Nodes[0].Disk, cluster.FilesOf()[0]);
        cluster.Nodes[0].Crash(losesPower: true);
        using var file = disk.Open(name);

        // The first eight bytes only tell people what the file is.
        for (var offset = 8; offset < file.Length; offset += 7)
        {
            disk.FlipBit(name, offset, offset % 8);
            Assert.Equal(name, Assert.Single(StoredBuckets.Verify(disk).Faults).File);
            disk.FlipBit(name, offset, offset % 8);
        }

        disk.FlipBit(name, 20, 0);
        cluster.Restart();
        Assert.IsType<Shown>(cluster.Ask(Get(id)));
    }

    // The first job, once a checkpoint names its file.
    private static WorkflowId Checkpointed(SealingCluster cluster)
    {
        var id = cluster.SealOne();
        var checkpoints = cluster.Nodes[0].Checkpoints;
        for (var key = 0; cluster.Nodes[0].Checkpoints == checkpoints; key++) cluster.Seal([$"more{key}"]);
        return id;
    }

    private static void RestartAll(Simulator cluster)
    {
        foreach (var node in cluster.Nodes) node.Crash(losesPower: false);
        foreach (var node in cluster.Nodes) node.Start();
        cluster.RunFor(TimeSpan.FromSeconds(20));
    }

    private static IEnumerable<Command> ReadsOf(ReplicaCore replica)
    {
        var runs = replica.Workflows.Select(id => replica.Find(id)!).OrderBy(static cells => cells.Created).ToList();
        var (middle, all) = (runs[runs.Count / 2], new ListCommand("default", ListPlace.Start, 1_000, 0, "", "", BucketSet.All()));
        var failure = runs.Select(static cells => DerivedRun.Of(cells).Failure).FirstOrDefault(static one => one is not null);
        yield return new OverviewCommand("default", BucketSet.All());
        yield return all with { WithDetails = true, Search = new([], WithChildren: true) };
        yield return all with { Limit = 7, After = new ListPlace(middle.Created, middle.Id) };
        yield return all with { Limit = 5, States = 1 << (int)WorkflowState.Succeeded };
        yield return all with { Limit = 100, MergedSinceUnixMs = 0 };
        yield return all with { NamePrefix = middle.Definition!.Name };
        yield return all with { Text = middle.Definition!.Name.ToUpperInvariant(), WithDetails = true };
        yield return all with { Text = "1", Limit = 7 };
        yield return all with { Namespace = "other" };
        yield return all with { Search = new([], UntilUnixMs: middle.Created.PhysicalMs) };
        yield return all with { Search = new([], SinceUnixMs: middle.Created.PhysicalMs) };
        yield return all with { Search = new([], failure?.Code.ToLowerInvariant() ?? "none") };
        yield return all with { Search = new(["no=such"]) };
        var finishedMs = DerivedRun.Of(middle).Summary!.FinishedMs;
        yield return all with { Finished = new(finishedMs, 0) };
        yield return all with { Finished = new(0, finishedMs), Limit = 7 };
        yield return all with { Due = new(0, long.MaxValue) };
        yield return all with { Focus = new(Concerns.Failed, FailedTool: failure?.Tool ?? ""), WithDetails = true };
        foreach (var digits in new[] { 1, 3, 9, 32 }) yield return all with { IdPrefix = middle.Id.ToString()[..digits] };
        foreach (var cells in runs.Where(static (_, index) => index % 9 == 0))
        {
            yield return Get(cells.Id);
            yield return new FindCommand("default", cells.Submission!.Key);
            yield return all with { Key = cells.Submission.Key, Limit = 7 };
            yield return new InputCommand("default", cells.Id, "", 0);
            yield return new HistoryCommand("default", cells.Id, default, 100);
            yield return new LogsCommand("default", cells.Id, cells.Definition!.Tasks[0].Id, 0, 0);
        }
    }

    private static string AnswerTo(Simulator cluster, Command read)
    {
        Reply? reply = null;
        cluster.Nodes[0].Ask(read, answer => reply = answer);
        cluster.RunUntil(() => reply is not null, TimeSpan.FromSeconds(10));
        Assert.False(reply is PageReply { Missing.IsEmpty: false });
        if (reply is Overview overview) reply = overview with { Parts = [.. overview.Parts.Select(Timeless)] };
        return Convert.ToHexString(PeerCodec.Encode(new ForwardAnswer(1, reply!)));
    }

    private static OverviewPart Timeless(OverviewPart part) =>
        part with { LastSlot = 0, Failures = [.. part.Failures.OrderBy(static one => (one.Latest.Tool, one.Latest.Code))] };
}
