using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Tests.History;
using Xunit;
using static Swim.Simulation.Tests.Jobs.JobCluster;

namespace Swim.Simulation.Tests.Jobs;

/// <summary>Manual retries of continuations, their parents and rescheduled jobs.</summary>
public sealed class ManualRetryTests
{
    [Fact]
    public void A_bulk_retry_leaves_out_a_continuation_whose_parent_never_succeeded()
    {
        var cluster = new JobCluster();
        var parent = cluster.Submit("parent", SealingCluster.Fails);
        var next = cluster.Submit("next", Quick, new SubmissionOptions { After = parent });
        cluster.Run(1);
        cluster.Nodes.Ask(new DeleteCommand("default", parent));
        cluster.Run(1);
        var reply = cluster.Nodes.Ask(new RetryCommand("default", next) { IsBulk = true });
        Assert.Equal((RetryConflictChecker.Outdated, WorkflowState.Failed), (Assert.IsType<Refused>(reply).Code, cluster.StateOf(next)));
    }

    [Fact]
    public void The_retry_of_a_cancelled_parent_names_its_continuation()
    {
        var cluster = new JobCluster(adjust: static world => world.Archiving = null);
        var parent = cluster.Submit("parent", Delayed);
        var next = cluster.Submit("next", Quick, new SubmissionOptions { After = parent });
        cluster.Nodes.Ask(new CancelCommand("default", parent));
        cluster.Run(1);
        var reply = cluster.Nodes.Ask(new RetryCommand("default", parent));
        Assert.Contains($"{next}", Assert.IsType<Operated>(reply).Warning, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rescheduled_job_keeps_its_new_time_through_cancellations_and_retries()
    {
        var cluster = new JobCluster();
        var job = cluster.Submit(Key, Delayed);
        var dueMs = cluster.Nodes.Simulator.TrueMs + 20_000;
        Assert.True(cluster.Move(job, dueMs));
        for (var round = 0; round < 2; round++)
        {
            cluster.Nodes.Ask(new CancelCommand("default", job));
            cluster.Run(1);
            Assert.IsType<Operated>(cluster.Nodes.Ask(new RetryCommand("default", job) { RequestId = $"{round}" }));
            cluster.Run(1);
        }

        cluster.Run(20);
        Assert.Equal(WorkflowState.Succeeded, cluster.StateOf(job));
        Assert.InRange(cluster.View(job).FinishedUnixMs - dueMs, 0, 1_000);
    }
}
