using System.Text;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Faults;
using Swim.Simulation.Tests.History;
using Xunit;
using static Swim.Simulation.Tests.Jobs.JobCluster;

namespace Swim.Simulation.Tests.Jobs;

/// <summary>The newest <c>Replace</c> call wins after its job has finished and moved to the history files.</summary>
public sealed class NewestCallTests
{
    [Theory, InlineData(1), InlineData(3)]
    public void A_late_call_runs_once_with_the_newest_arguments_and_headers(int nodes)
    {
        var cluster = new JobCluster(nodes);
        var late = Price(1, cluster.Draw());
        var newest = Store(cluster, Price(2, cluster.Draw()));
        AwaitSealing(cluster, newest);
        cluster.Nodes.Checkpoint();
        cluster.Nodes.Restart();

        var job = Store(cluster, late);
        AwaitSealing(cluster, job);
        Assert.NotEqual(newest, job);
        Assert.Equal(job, Store(cluster, late));
        Assert.Equal("2", OutputOf(cluster, job));
        Assert.Equal("""{"user":"2"}""", Encoding.UTF8.GetString(cluster.Nodes[0].Find(job)!.Headers.Span));
    }

    [Fact]
    public void A_late_call_does_not_bring_back_a_job_that_was_cancelled_by_its_ID()
    {
        var cluster = new JobCluster();
        var late = Price(1, cluster.Draw());
        var newest = cluster.Enqueue(KeyPolicy.Replace, Delayed).Id;
        cluster.Nodes.Ask(new CancelCommand("default", newest));
        AwaitSealing(cluster, newest);
        var job = cluster.View(Store(cluster, late));
        Assert.Equal((WorkflowState.Cancelled, newest), (job.State, job.SupersededBy));
    }

    [Fact]
    public void A_late_call_for_another_handler_keeps_its_arguments()
    {
        var cluster = new JobCluster();
        var late = Price(7, cluster.Draw());
        AwaitSealing(cluster, cluster.Enqueue(KeyPolicy.Replace, Quick.Replace("job", "other")).Id);
        Assert.Equal("7", OutputOf(cluster, Store(cluster, late)));
    }

    [Fact]
    public void A_direct_call_from_a_slow_clock_keeps_its_arguments()
    {
        var cluster = new JobCluster();
        AwaitSealing(cluster, Store(cluster, Price(1, cluster.Draw())));
        var reply = cluster.AskInOrder(cluster.Draw(-3_600), static (call, isNew) => Price(2, call) with { IsNewCall = isNew });
        Assert.Equal("2", OutputOf(cluster, Assert.IsType<Submitted>(reply).Id));
    }

    [Theory, InlineData(Quick), InlineData(Delayed)]
    public void A_row_that_is_written_after_the_clock_was_set_back_wins(string earlier)
    {
        var cluster = new JobCluster();
        var afterStep = cluster.Draw(-119);
        cluster.Enqueue(KeyPolicy.Replace, earlier);
        cluster.Nodes.Simulator.Inflict(new ClockStepFault(TimeSpan.FromMinutes(-2)));
        cluster.Run(1);
        var reply = cluster.AskInOrder(afterStep, static (call, _) => Price(2, call));
        Assert.Equal("2", OutputOf(cluster, Assert.IsType<Submitted>(reply).Id));
    }

    [Fact]
    public void A_late_call_gets_the_newest_arguments_despite_transient_read_errors()
    {
        var cluster = new JobCluster();
        var late = Price(1, cluster.Draw());
        AwaitSealing(cluster, Store(cluster, Price(2, cluster.Draw())));
        cluster.Nodes.Simulator.World.FailingArchiveReads = 2;
        Assert.Equal("2", OutputOf(cluster, Store(cluster, late)));
        Assert.Equal(0, cluster.Nodes.Simulator.World.FailingArchiveReads);
    }

    [Fact]
    public void A_damaged_history_file_does_not_block_the_key()
    {
        var cluster = new JobCluster();
        AwaitSealing(cluster, Store(cluster, Price(1, cluster.Draw())));
        cluster.Nodes.DamagePacks();
        var job = cluster.Enqueue(KeyPolicy.Replace, Delayed).Id;
        Assert.Equal([$"{job}"], cluster.Cancel().Tasks);
    }

    [Fact]
    public void A_row_that_both_sides_of_a_partition_have_stored_leaves_one_job()
    {
        const string Soon = """{"name":"job","tasks":[{"id":"w","wait_for":{"delay":"40s"}}]}""";
        var cluster = new JobCluster(2);
        cluster.Cancel();
        var heal = cluster.Split();
        var late = cluster.Draw();
        cluster.Enqueue(KeyPolicy.Replace, Soon);
        cluster.Run(41);
        WorkflowId[] jobs = [.. Enumerable.Range(0, 2).Select(node => cluster.Enqueue(KeyPolicy.Replace, Delayed, late, node).Id)];
        heal();
        Assert.Equal([WorkflowState.Running, WorkflowState.Cancelled], jobs.Order().Select(job => cluster.StateOf(job)));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_call_that_a_minority_has_held_never_restores_older_arguments(bool arrivesLast)
    {
        const string Newer = """{"name":"job","tasks":[{"id":"b","tool":"builtin:echo","arguments":{"value":2}}]}""";
        var cluster = new JobCluster(3);
        var heal = cluster.Split();
        cluster.Run(15);
        var older = cluster.Draw();
        if (!arrivesLast) cluster.Enqueue(KeyPolicy.Replace, call: older);
        cluster.Run(1);
        var newer = cluster.Enqueue(KeyPolicy.Replace, Newer, node: 1).Id;
        cluster.Run(5);
        var held = cluster.Enqueue(KeyPolicy.Replace, call: older).Id;

        heal();

        // A row that was committed after the newer job had started is run again, with that job's arguments.
        var successor = arrivesLast ? held with { Content = newer.Content } : newer;
        Assert.Equal((WorkflowState.Cancelled, successor), (cluster.StateOf(held), cluster.View(held).SupersededBy));
        Assert.Equal(WorkflowState.Succeeded, cluster.StateOf(successor));
        cluster.Enqueue(KeyPolicy.Replace, call: older);
    }

    [Fact]
    public void A_held_job_yields_to_a_holder_that_has_been_archived()
    {
        var cluster = new JobCluster(3);
        var heal = cluster.Split();
        cluster.Run(15);
        var holder = Assert.IsType<Submitted>(cluster.Nodes.Ask(SealingCluster.Submission(Key, Quick), node: 1)).Id;
        var held = cluster.Submit(Key, Slow);
        cluster.Run(10);

        heal();

        Assert.Equal((WorkflowState.Cancelled, holder), (cluster.StateOf(held), cluster.View(held).SupersededBy));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_bulk_retry_leaves_an_outdated_job_out_for_its_whole_retention(bool isCancelled)
    {
        var cluster = new JobCluster(adjust: static world => world.Retention = SealingCluster.Keeping(40));
        var failed = cluster.Enqueue(KeyPolicy.Replace, SealingCluster.Fails).Id;
        cluster.Run(1);
        if (isCancelled) cluster.Cancel();
        else cluster.Enqueue(KeyPolicy.Replace);
        cluster.Run(36);

        Assert.Equal(RetryConflictChecker.Outdated, Assert.IsType<Refused>(Retry(cluster, failed, isBulk: true)).Code);
        Assert.Contains("runs anyway", Assert.IsType<Operated>(Retry(cluster, failed)).Warning, StringComparison.Ordinal);
        cluster.Run(70);
        Assert.Equal(0, cluster.Nodes[0].TombstoneCount);
    }

    [Fact]
    public void A_bulk_retry_can_undo_a_cancellation_by_key_and_the_newest_job_runs_last()
    {
        var cluster = new JobCluster();
        WorkflowId[] jobs = [cluster.Enqueue(KeyPolicy.Replace, Slow).Id, cluster.Enqueue(KeyPolicy.Replace).Id];
        cluster.Cancel();
        cluster.Run(2);
        Assert.IsType<Refused>(Retry(cluster, jobs[0], isBulk: true));
        Assert.IsType<Operated>(Retry(cluster, jobs[1], isBulk: true));
        cluster.Run(1);
        Assert.Equal([WorkflowState.Cancelled, WorkflowState.Succeeded], jobs.Select(job => cluster.StateOf(job)));
    }

    private static SubmitCommand Price(int value, CallId call) => Submission(
        Quick.Replace("1", $"{value}"),
        new SubmissionOptions { Policy = KeyPolicy.Replace, Call = call, Headers = Encoding.UTF8.GetBytes($$"""{"user":"{{value}}"}""") });

    private static WorkflowId Store(JobCluster cluster, SubmitCommand submit) => Assert.IsType<Submitted>(cluster.Nodes.Ask(submit)).Id;

    private static Reply Retry(JobCluster cluster, WorkflowId job, bool isBulk = false) =>
        cluster.Nodes.Ask(new RetryCommand("default", job) { IsBulk = isBulk });

    private static void AwaitSealing(JobCluster cluster, WorkflowId job)
    {
        cluster.Run(1);
        Assert.True(cluster.Nodes.RunUntil(() => cluster.Nodes.OwnBucket(job) is { WorkflowCount: 0, Tombstones.Count: 0 }, 60));
    }

    private static string OutputOf(JobCluster cluster, WorkflowId job)
    {
        cluster.Run(1);
        return Encoding.UTF8.GetString(cluster.View(job).Tasks[0].Output.Span);
    }
}
