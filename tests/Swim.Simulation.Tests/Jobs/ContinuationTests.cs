using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Tests.History;
using Xunit;
using static Swim.Simulation.Tests.Jobs.JobCluster;

namespace Swim.Simulation.Tests.Jobs;

/// <summary>What a continuation does, by what becomes of its parent.</summary>
public sealed class ContinuationTests
{
    [Fact]
    public void It_starts_when_its_parent_has_succeeded_also_after_a_restart()
    {
        var cluster = new JobCluster();
        var parent = cluster.Submit("parent", Delayed);
        var next = Continue(cluster, parent);
        var last = Continue(cluster, next);
        cluster.Nodes.Restart();
        Assert.Equal($"Waits for the end of workflow {parent}.", cluster.Explain(next));
        Assert.Equal(RunActivity.Waiting, cluster.View(next).Brief!.Activity);

        cluster.Move(parent);
        cluster.Run(1);

        Assert.Equal(WorkflowState.Succeeded, cluster.StateOf(last));
    }

    [Fact]
    public void It_starts_at_once_after_a_parent_that_is_sealed_or_deleted()
    {
        var cluster = new JobCluster();
        var parents = cluster.Nodes.Seal(["sealed", "deleted"]);
        Assert.IsType<Operated>(cluster.Nodes.Ask(new DeleteCommand("default", parents[1])));
        cluster.Run(3);

        var continuations = parents.Select(parent => Continue(cluster, parent)).ToList();
        cluster.Run(1);

        Assert.All(continuations, id => Assert.Equal(WorkflowState.Succeeded, cluster.StateOf(id)));
    }

    [Fact]
    public void After_a_failure_it_starts_only_if_it_was_told_to_and_fails_when_the_parent_is_deleted()
    {
        var cluster = new JobCluster();
        var parent = cluster.Submit("parent", SealingCluster.Fails);
        var waiting = Continue(cluster, parent);
        var anyway = cluster.Submit("anyway", Quick, new SubmissionOptions { After = parent, EvenIfFailed = true });
        cluster.Run(3);
        cluster.Nodes.Restart();
        Assert.Equal(WorkflowState.Succeeded, cluster.StateOf(anyway));
        Assert.Contains("which has failed", cluster.Explain(waiting), StringComparison.Ordinal);

        cluster.Nodes.Ask(new DeleteCommand("default", parent));
        cluster.Run(1);

        Assert.Equal((WorkflowState.Failed, "PARENT_FAILED"), (cluster.StateOf(waiting), cluster.View(waiting).Tasks[0].Failure!.Code));
        Assert.IsType<Operated>(cluster.Nodes.Ask(new RetryCommand("default", waiting) { RequestId = "1" }));
        cluster.Run(1);
        Assert.Equal(WorkflowState.Succeeded, cluster.StateOf(waiting));
    }

    [Fact]
    public void It_is_cancelled_with_its_parent_and_a_retry_asks_again()
    {
        var cluster = new JobCluster();
        var parent = cluster.Submit("parent", Delayed);
        var next = Continue(cluster, parent);
        cluster.Nodes.Ask(new CancelCommand("default", parent));
        Assert.Equal((WorkflowState.Cancelled, "PARENT_CANCELLED"), (cluster.StateOf(next), cluster.View(next).Tasks[0].Failure!.Code));

        foreach (var id in new[] { parent, next })
            Assert.IsType<Operated>(cluster.Nodes.Ask(new RetryCommand("default", id) { RequestId = "1" }));
        cluster.Run(2);
        Assert.Equal(WorkflowState.Running, cluster.StateOf(next));
        cluster.Move(parent);
        cluster.Run(1);

        Assert.Equal(WorkflowState.Succeeded, cluster.StateOf(next));
    }

    [Fact]
    public void It_follows_the_job_that_has_replaced_its_parent()
    {
        var cluster = new JobCluster();
        var first = cluster.Enqueue(KeyPolicy.Replace, Delayed).Id;
        var early = Continue(cluster, first);
        cluster.Enqueue(KeyPolicy.Replace, Delayed);
        var third = cluster.Enqueue(KeyPolicy.Replace, Delayed).Id;
        cluster.Run(3);
        var late = cluster.Submit("late", Quick, new SubmissionOptions { After = first });
        cluster.Run(3);
        Assert.All([early, late], id => Assert.Equal($"Waits for the end of workflow {third}.", cluster.Explain(id)));

        cluster.Move(third);
        cluster.Run(1);

        Assert.All([early, late], id => Assert.Equal(WorkflowState.Succeeded, cluster.StateOf(id)));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Its_timeout_counts_from_the_end_of_its_parent()
    {
        const string Hurried = """{"name":"job","timeout":"8s","tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":5000}}]}""";
        var cluster = new JobCluster();
        var parent = cluster.Submit("parent", Delayed);
        var next = cluster.Submit("next", Hurried, new SubmissionOptions { After = parent });
        cluster.Run(20);

        cluster.Move(parent);
        cluster.Run(7);

        Assert.Equal(WorkflowState.Succeeded, cluster.StateOf(next));
    }

    [Fact]
    public void A_parent_that_does_not_exist_is_refused_at_the_call()
    {
        var cluster = new JobCluster(3);

        var reply = cluster.Nodes.Ask(Submission(Quick, new SubmissionOptions { After = new WorkflowId(1, 2) }));

        Assert.Equal("PARENT_NOT_FOUND", Assert.IsType<Refused>(reply).Code);
    }

    private static WorkflowId Continue(JobCluster cluster, WorkflowId parent) =>
        cluster.Submit("next", Quick, new SubmissionOptions { After = parent });
}
