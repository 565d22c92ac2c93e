using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Tests.History;
using Xunit;
using static Swim.Simulation.Tests.Jobs.JobCluster;

namespace Swim.Simulation.Tests.Jobs;

/// <summary>
/// A cancel by key ends what was asked for before it, in whatever order the calls arrive, and nothing that came after it.
/// </summary>
public sealed class CancelByKeyTests
{
    [Fact]
    public void A_job_that_arrives_after_its_cancel_does_not_run_even_after_a_restart()
    {
        var cluster = new JobCluster();
        var (reusable, plain) = (cluster.Draw(), cluster.Draw());
        Assert.Equal(0, cluster.Cancel().Count);
        cluster.Nodes.Checkpoint();
        cluster.Nodes.Restart();

        WorkflowId[] late = [cluster.Enqueue(KeyPolicy.SkipWhileOpen, call: reusable).Id, cluster.Enqueue(KeyPolicy.Once, call: plain).Id];
        var next = cluster.Enqueue(KeyPolicy.SkipWhileOpen).Id;
        cluster.Run(1);

        Assert.All(late, id => Assert.Equal((WorkflowState.Cancelled, 0), (cluster.StateOf(id), cluster.View(id).Tasks[0].Attempt)));
        Assert.Equal(WorkflowState.Succeeded, cluster.StateOf(next));
    }

    [Theory]
    [InlineData("SkipWhileOpen")]
    [InlineData("Once")]
    public void A_cancel_that_arrives_late_spares_the_later_job(string rule)
    {
        var cluster = new JobCluster();
        var cancel = cluster.Draw();
        var job = cluster.Enqueue(Enum.Parse<KeyPolicy>(rule), Delayed).Id;

        Assert.Equal(0, cluster.Cancel(cancel).Count);
        Assert.Equal(WorkflowState.Running, cluster.StateOf(job));
    }

    [Fact]
    public void A_cancel_that_arrives_late_spares_the_job_for_which_a_later_call_was_skipped()
    {
        var cluster = new JobCluster();
        var holder = cluster.Enqueue(KeyPolicy.SkipWhileOpen, Delayed).Id;
        var (replace, cancel) = (cluster.Draw(), cluster.Draw());
        Assert.Equal(holder, cluster.Enqueue(KeyPolicy.SkipWhileOpen).Id);
        var successor = cluster.Enqueue(KeyPolicy.Replace, Delayed, replace).Id;

        cluster.Cancel(cancel);

        Assert.Equal(WorkflowState.Running, cluster.StateOf(successor));
    }

    [Fact]
    public void A_direct_plain_job_is_cancelled_if_it_came_before_and_runs_if_it_comes_after()
    {
        var (before, after) = (new JobCluster(), new JobCluster());
        var cancelled = before.Submit(Key, Delayed);
        before.Cancel();
        after.Cancel(after.Draw(aheadSeconds: 0.4));
        var spared = after.Submit(Key, Delayed);

        Assert.Equal((WorkflowState.Cancelled, WorkflowState.Running), (before.StateOf(cancelled), after.StateOf(spared)));
    }

    [Fact]
    public void A_caller_with_a_slow_clock_cancels_and_replaces_all_the_same()
    {
        var cluster = new JobCluster();
        var first = cluster.Enqueue(KeyPolicy.Replace, Delayed).Id;

        var second = cluster.AskInOrder(
            cluster.Draw(-3_600),
            static (call, isNew) =>
                Submission(Delayed, new SubmissionOptions { Policy = KeyPolicy.Replace, Call = call }) with { IsNewCall = isNew });
        var cancelled = cluster.AskInOrder(
            cluster.Draw(-3_600), static (call, isNew) => new CancelKeyCommand("default", Key, call) { IsNewCall = isNew });

        Assert.Equal(((Submitted)second).Id, cluster.View(first).SupersededBy);
        Assert.Equal([$"{((Submitted)second).Id}"], ((Operated)cancelled).Tasks);
    }

    [Fact]
    public void A_caller_with_a_fast_clock_cancels_no_future_job()
    {
        var cluster = new JobCluster();

        var row = cluster.Nodes.Ask(new CancelKeyCommand("default", Key, cluster.Draw(3_600)));
        var direct = cluster.AskInOrder(
            cluster.Draw(3_600), static (call, isNew) => new CancelKeyCommand("default", Key, call) { IsNewCall = isNew });
        cluster.Run(0.1);
        var job = cluster.Enqueue(KeyPolicy.Replace, Delayed).Id;

        Assert.Equal("CALL_AHEAD", Assert.IsType<Refused>(row).Code);
        Assert.IsType<Operated>(direct);
        Assert.Equal(WorkflowState.Running, cluster.StateOf(job));
    }

    [Fact]
    public void A_cancel_on_the_other_side_of_a_partition_counts_after_the_merge()
    {
        var cluster = new JobCluster(2);
        cluster.Cancel();
        var heal = cluster.Split();
        var reminder = cluster.Enqueue(KeyPolicy.Replace, Delayed, node: 0).Id;
        Assert.Equal(0, cluster.Cancel(node: 1).Count);

        heal();

        Assert.Equal(WorkflowState.Cancelled, cluster.StateOf(reminder));
    }

    [Fact]
    public void The_latest_cancel_counts_after_a_merge_although_an_earlier_one_was_stored_after_it()
    {
        var cluster = new JobCluster(2);
        cluster.Cancel();
        var heal = cluster.Split();
        var (early, between, latest) = (cluster.Draw(), cluster.Draw(), cluster.Draw());
        var reminder = cluster.Enqueue(KeyPolicy.Replace, Delayed, between, node: 1).Id;
        cluster.Cancel(latest, node: 0);
        cluster.Run(1);
        cluster.Cancel(early, node: 1);

        heal();

        Assert.Equal(WorkflowState.Cancelled, cluster.StateOf(reminder));
    }

    [Fact]
    public void The_latest_skipped_call_counts_after_a_merge_although_an_earlier_one_was_noted_after_it()
    {
        var cluster = new JobCluster(2);
        var holder = cluster.Enqueue(KeyPolicy.SkipWhileOpen, Delayed).Id;
        cluster.Run(2);
        var heal = cluster.Split();
        var (early, cancel, latest) = (cluster.Draw(), cluster.Draw(), cluster.Draw());
        Assert.True(cluster.Enqueue(KeyPolicy.SkipWhileOpen, Delayed, latest, node: 0).Existing);
        cluster.Run(1);
        Assert.True(cluster.Enqueue(KeyPolicy.SkipWhileOpen, Delayed, early, node: 1).Existing);
        heal();

        cluster.Cancel(cancel);

        Assert.Equal(WorkflowState.Running, cluster.StateOf(holder));
    }

    [Fact]
    public void A_key_has_one_mark_and_one_record_and_both_expire()
    {
        var cluster = new JobCluster(adjust: static world => world.Retention = SealingCluster.Keeping(10));
        for (var cancel = 0; cancel < 20; cancel++) cluster.Cancel();
        var bucket = cluster.Nodes.OwnBucket(CancellationRecord.IdOf(WorkflowId.PlaceOf("default", Key)));
        Assert.Equal(2, bucket.TombstoneCount);
        cluster.Run(9);
        Assert.Equal(1, bucket.TombstoneCount);
        cluster.Run(15);

        Assert.Equal(0, bucket.TombstoneCount);
    }
}
