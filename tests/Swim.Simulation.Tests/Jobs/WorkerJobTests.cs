using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Tests.History;
using Swim.Simulation.Workers;
using Xunit;
using static Swim.Simulation.Tests.Jobs.JobCluster;

namespace Swim.Simulation.Tests.Jobs;

/// <summary>Snoozes and failure handlers, which both need a worker.</summary>
public sealed class WorkerJobTests
{
    [Fact]
    public void Snoozes_leave_a_job_all_its_attempts()
    {
        const string SnoozesThenFails = """
            {"name":"job","tasks":[{"id":"a","tool":"sim:fail","arguments":{"message":"no","value":{"snoozes":3}},
             "retry":{"max_attempts":2,"backoff_ms":100}}]}
            """;
        var cluster = WithWorker();

        var job = cluster.Submit("job", SnoozesThenFails);
        cluster.Run(15);

        Assert.Equal((WorkflowState.Failed, 5), (cluster.StateOf(job), cluster.View(job).Tasks[0].Attempt));
    }

    [Fact]
    public void Each_final_failure_is_reported_once_also_across_a_restart()
    {
        var cluster = WithWorker();
        var terms = new SubmissionOptions { FailureHandler = SimPool.FailureHandler };
        var failing = cluster.Submit("failing", SealingCluster.Fails, terms);
        cluster.Submit("succeeding", Quick, terms);
        cluster.Run(5);
        cluster.Nodes.Restart();
        cluster.Run(10);
        Assert.Equal([WorkflowState.Succeeded], Reports(cluster));

        Assert.IsType<Operated>(cluster.Nodes.Ask(new RetryCommand("default", failing) { RequestId = "1" }));
        cluster.Run(10);

        Assert.Equal([WorkflowState.Succeeded, WorkflowState.Succeeded], Reports(cluster));
    }

    private static JobCluster WithWorker()
    {
        var cluster = new JobCluster();
        cluster.Nodes.Simulator.Workers.Add(new SimWorker(cluster.Nodes.Simulator, 0));
        cluster.Run(2);
        return cluster;
    }

    private static IEnumerable<WorkflowState> Reports(JobCluster cluster)
    {
        var list = new ListCommand("default", ListPlace.Start, 100, 0, SimPool.FailureHandler, "", BucketSet.All());
        return Assert.IsType<Listed>(cluster.Nodes.Ask(list)).Workflows.Select(static row => row.State);
    }
}
