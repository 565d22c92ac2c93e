using MessagePack;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Tests.Jobs;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>Runs that wait in history files behave like those that wait in memory.</summary>
public sealed class DormantRunTests
{
    private const string Waits = """{"tasks":[{"id":"a","wait_for":{"event":"go"}}]}""";

    private static readonly string Soon = JobCluster.Delayed.Replace("1h", "40s", StringComparison.Ordinal);

    private static readonly SealingOptions Dormant =
        AtOnce with { Dormancy = new DormancyOptions { WakeLead = TimeSpan.FromSeconds(0.5), QuietAfterUse = TimeSpan.Zero } };

    private static ListCommand All => new("default", ListPlace.Start, 100, 0, "", "", BucketSet.All()) { WithDetails = true };

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    public void A_delayed_job_leaves_memory_and_runs_on_time(int nodes, bool restarts)
    {
        var jobs = Start(nodes);
        var dueMs = jobs.Nodes.Simulator.TrueMs + 40_000;
        var id = jobs.Submit("k", Soon);
        AwaitDormant(jobs, 1);
        jobs.Nodes.Checkpoint();
        for (var node = 0; restarts && node < nodes; node++) jobs.Nodes.Restart(node);
        AwaitDormant(jobs, 1);

        Assert.True(jobs.Nodes.RunUntil(() => jobs.Nodes[0].RunningCount == 0, 60));

        Assert.InRange(jobs.Nodes.Simulator.TrueMs - dueMs, 0, 1_000);
        Assert.Equal(WorkflowState.Succeeded, jobs.StateOf(id));
    }

    [Fact]
    public void Another_owner_wakes_the_runs_of_a_planner_that_has_crashed()
    {
        var jobs = Start(3);
        var id = jobs.Submit(KeysOf(jobs.Nodes[2].Placement!.Plans).First(), Soon);
        AwaitDormant(jobs, 1);

        jobs.Nodes.Nodes[2].Crash(losesPower: true);

        Assert.True(jobs.Nodes.RunUntil(() => jobs.Nodes[0].RunningCount == 0, 60));
        Assert.Equal(WorkflowState.Succeeded, jobs.StateOf(id));
    }

    [Fact]
    public void Signals_cancellations_and_rescheduling_reach_dormant_runs()
    {
        var jobs = Start(3);
        WorkflowId[] ids = [jobs.Submit("a", Waits), jobs.Submit("b", JobCluster.Delayed), jobs.Submit("c", JobCluster.Retrying)];
        AwaitDormant(jobs, 3);

        Assert.IsNotType<Refused>(jobs.Nodes.Ask(new SignalCommand("default", ids[0], "go", "1", "1"u8.ToArray())));
        Assert.True(jobs.Move(ids[1]));
        Assert.IsType<CancelAccepted>(jobs.Nodes.Ask(new CancelCommand("default", ids[2])));
        jobs.Run(2);

        Assert.Equal([WorkflowState.Succeeded, WorkflowState.Succeeded, WorkflowState.Cancelled], ids.Select(id => jobs.StateOf(id)));
    }

    [Fact]
    public void The_rules_of_a_key_apply_to_its_dormant_job()
    {
        var jobs = Start(3);
        var first = jobs.Enqueue(KeyPolicy.Replace, JobCluster.Delayed).Id;
        AwaitDormant(jobs, 1);

        var second = jobs.Enqueue(KeyPolicy.Replace, JobCluster.Delayed).Id;
        AwaitDormant(jobs, 1);
        Assert.Equal(WorkflowState.Cancelled, jobs.StateOf(first));

        Assert.Equal(1, jobs.Cancel().Count);
        AwaitDormant(jobs, 0);
        Assert.Equal(WorkflowState.Cancelled, jobs.StateOf(second));
    }

    [Theory]
    [InlineData("None", 4)]
    [InlineData("Scheduled", 2)]
    [InlineData("Retrying", 1)]
    [InlineData("Waiting", 1)]
    [InlineData("Queued", 0)]
    public void Lists_and_counts_stay_the_same(string activityName, int count)
    {
        var activity = Enum.Parse<RunActivity>(activityName);
        var options = Dormant with { Quiet = TimeSpan.FromSeconds(10) };
        var jobs = Start(1, options);
        var list = activity == RunActivity.None ? All : All with { Activities = (byte)(1 << (int)activity), IsByDueTime = true };
        foreach (var (key, json) in new[] { Soon, JobCluster.Delayed, JobCluster.Retrying, Waits }.Index()) jobs.Submit($"k{key}", json);
        jobs.Run(3);
        Assert.Equal(0, jobs.Nodes[0].DormantCount);
        var (rows, counts) = (Rows(), Counts());

        AwaitDormant(jobs, 4);

        Assert.Equal(count, rows.Workflows.Count);
        Assert.Equal(TextOf(rows), TextOf(Rows()));
        Assert.Equal(counts, Counts());
        Assert.Equal(4, jobs.Nodes[0].DormantCount);

        static string TextOf(Listed page) => MessagePackSerializer.ConvertToJson(CellPayloads.Write(page, ListCodec.Page.Write));
        Listed Rows() => Assert.IsType<Listed>(jobs.Nodes.Ask(list));
        int[] Counts() =>
            [.. Assert.IsType<Overview>(jobs.Nodes.Ask(new OverviewCommand("default", BucketSet.All()))).Parts.Single().Activities];
    }

    [Fact]
    public void Another_owner_repairs_a_damaged_run()
    {
        var jobs = Start(3);
        var id = jobs.Submit(KeysOf(jobs.Nodes[0].Placement!.Plans).First(), Soon);
        AwaitDormant(jobs, 1);

        jobs.Nodes.DamagePacks();

        Assert.True(jobs.Nodes.RunUntil(() => jobs.Nodes[1].RunningCount == 0, 120));
        Assert.Equal(WorkflowState.Succeeded, jobs.StateOf(id));
        Assert.Equal(1, jobs.Nodes[0].History.DamagedFiles);
    }

    [Fact]
    public void A_sole_owner_reports_a_damaged_run()
    {
        var jobs = Start(1);
        var id = jobs.Submit("k", Soon);
        AwaitDormant(jobs, 1);

        jobs.Nodes.DamagePacks();
        jobs.Run(60);

        Assert.Contains("cannot be read", jobs.Nodes[0].DegradedReason, StringComparison.Ordinal);
        Assert.Equal("HISTORY_UNREADABLE", Assert.IsType<Refused>(jobs.Nodes.Ask(Get(id))).Code);
    }

    [Fact]
    public void A_file_is_compacted_without_waking_its_runs()
    {
        var jobs = Start(1, Dormant with { BatchBytes = 1 << 20, RewriteAfter = TimeSpan.FromSeconds(20) });
        var submissions = Enumerable.Range(0, 40).Select(static key => Submission($"k{key}", Waits)).ToList();
        foreach (var submission in submissions) jobs.Nodes.Nodes[0].Ask(submission, static _ => { });
        var ids = submissions.ConvertAll(static submission => submission.Id);
        Assert.True(jobs.Nodes.RunUntil(() => jobs.Nodes[0].DormantCount == 40));
        var files = jobs.Nodes.FilesOf();

        foreach (var id in ids.Skip(10)) jobs.Nodes.Ask(new CancelCommand("default", id));
        jobs.Run(60);

        Assert.Empty(jobs.Nodes.FilesOf().Intersect(files));
        Assert.Equal((10, 30), (jobs.Nodes[0].DormantCount, jobs.Nodes[0].History.PacksRead));
        foreach (var id in ids.Take(10)) jobs.Nodes.Ask(new SignalCommand("default", id, "go", "1", "1"u8.ToArray()));
        Assert.All(ids.Take(10), id => Assert.Equal(WorkflowState.Succeeded, jobs.StateOf(id)));
    }

    [Fact]
    public void Due_jobs_without_a_worker_stay_on_disk_and_delay_no_others()
    {
        const int Unserved = 1_500;
        var options = Dormant with { BeginBytes = 100_000, BatchBytes = 100_000 };
        var jobs = new JobCluster(1, world =>
        {
            world.Archiving = options;
            world.Settings = static usual => usual with { MemoryBytes = 14 << 20 };
        });
        var withoutWorker = Soon.Replace("builtin:echo", "absent:run", StringComparison.Ordinal);
        for (var key = 0; key < Unserved; key++) jobs.Submit($"k{key}", withoutWorker);
        var served = jobs.Submit("served", Soon);
        for (var key = 0; key < 100; key++) jobs.Submit($"later{key}", JobCluster.Delayed);

        jobs.Run(42);

        Assert.Equal(WorkflowState.Succeeded, jobs.StateOf(served));
        Assert.Equal(Unserved + 100, jobs.Nodes[0].RunningCount);
        Assert.InRange(jobs.Nodes[0].WaitingCount, 1, Unserved / 4);
    }

    private static JobCluster Start(int nodes, SealingOptions? options = null) => new(nodes, world => world.Archiving = options ?? Dormant);

    private static void AwaitDormant(JobCluster jobs, int count)
    {
        jobs.Run(1);
        Assert.True(
            jobs.Nodes.RunUntil(() => jobs.Nodes.Simulator.UpNodes.All(node => node.Replica is { WorkflowCount: 0 } replica
                && replica.DormantCount == count)),
            $"{jobs.Nodes[0].DormantCount} runs are dormant, and {jobs.Nodes[0].WorkflowCount} are in memory.");
    }
}
